using System.Net;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Topologies.Raft;

namespace Hosting.Tests.Topologies.Raft;

/// <summary>Tests Raft groups that run in containers built from the RaftNode image.</summary>
[Trait("Needs", "Containers")]
[Trait("Tier", "Nightly")]
public sealed class RaftContainerTests
{
    [RaftNodeContainerFact]
    public async Task The_image_runs_a_master_replica_topology_although_its_user_is_not_root()
    {
        await using var application = await TestApplication.StartAsync(
            builder => builder.AddRedisReplication("cache").WithRaftNode()
                .WithImage(ContainerEngine.RaftNodeImage, ContainerEngine.RaftNodeTag),
            RedisRuntime.Container);
        await application.RunAsync("cache-1", "SET", "key", "value");

        await application.ExecuteAsync("cache-2", "fail-over-to-this");

        Assert.Equal("value", (await application.RunAsync("cache-2", "GET", "key")).AsString());
    }

    [RaftNodeContainerFact]
    public async Task A_container_group_replaces_a_killed_leader()
    {
        await using var application = await StartAsync();
        await application.RunAsync(await TestTopologies.LeaderAsync(application), "SET", "key", "value");

        await application.ExecuteAsync("cache-1", CommandNames.Kill);

        await application.WaitForPropertyAsync("cache", NodeStatus.TopologyProperty, value =>
            value!.StartsWith("2 of 3 up, leader ", StringComparison.Ordinal) && !value.Contains("cache-1", StringComparison.Ordinal));
        await application.ExecuteAsync("cache-1", KnownResourceCommands.StartCommand);
        await application.WaitForRoleAsync("cache-1", "follower");
        await application.WaitUntilHealthyAsync("cache");
        await application.ExecuteAsync("cache-1", "transfer-leader-to-this");
        Assert.Equal("value", (await application.RunAsync("cache-1", "GET", "key")).AsString());
    }

    [RaftNodeContainerFact]
    public Task A_container_group_replaces_a_leader_that_partitions_itself() => CheckPartitionAsync(hasRelay: false);

    [RaftNodeContainerFact]
    public Task A_container_group_replaces_a_leader_that_the_relay_partitions() => CheckPartitionAsync(hasRelay: true);

    [RaftNodeContainerFact]
    public async Task A_container_can_be_removed_from_the_group_and_added_again()
    {
        await using var application = await StartAsync(spareNodes: 1);
        await application.RunAsync(await TestTopologies.LeaderAsync(application), "SET", "key", "value");

        await application.ExecuteAsync("cache", MembershipCommands.AddNode);
        await application.ExecuteAsync("cache-2", MembershipCommands.RemoveNode);
        await application.WaitForPropertyAsync(
            "cache", NodeStatus.TopologyProperty, value => value!.StartsWith("3 of 3 up, leader ", StringComparison.Ordinal));
        await application.ExecuteAsync("cache", MembershipCommands.AddNode);

        await application.ExecuteAsync("cache-2", "transfer-leader-to-this");
        Assert.Equal("value", (await application.RunAsync("cache-2", "GET", "key")).AsString());
    }

    [RaftNodeContainerFact]
    public async Task A_group_with_data_volumes_keeps_its_identity_and_data_across_runs()
    {
        string? state = null;
        try
        {
            string group;

            // Change the announced address between the runs, because the group stores it.
            var address = $"{ContainerEngine.HostAddress ?? IPAddress.Loopback}";
            await using (var first = await StartAsync(name: "group", configure: raft => raft.WithDataVolume().WithAnnounceAddress(address)))
            {
                state = first.Resource<RedisTopologyResource>("group").Settings.DataDirectory;
                await first.RunAsync(await TestTopologies.LeaderAsync(first, "group"), "SET", "key", "value");
                group = await GetGroupIdAsync(first);
            }

            await using var second = await StartAsync(name: "group", configure: topology => topology.WithDataVolume());

            Assert.Equal(group, await GetGroupIdAsync(second));
            Assert.Equal("value", (await second.RunAsync(await TestTopologies.LeaderAsync(second, "group"), "GET", "key")).AsString());
        }
        finally
        {
            var volumes = (await ContainerEngine.RunAsync("volume", "ls", "--quiet")).Split('\n')
                .Where(volume => volume.Contains("-group-", StringComparison.Ordinal)).ToArray();
            if (volumes.Length > 0)
            {
                await ContainerEngine.RunAsync(["volume", "rm", .. volumes]);
            }

            if (state is not null)
            {
                TemporaryRoot.Remove(state);
            }
        }
    }

    private static async Task CheckPartitionAsync(bool hasRelay)
    {
        await using var application = await StartAsync(configure: group => group.WithFaultInjection(hasRelay));
        var leader = await TestTopologies.LeaderAsync(application);

        await application.ExecuteAsync(leader, "partition");
        await TestServers.Eventually.Is(async () => await TestTopologies.LeaderAsync(application) != leader);
        await application.ExecuteAsync(leader, "heal");

        await application.WaitForRoleAsync(leader, "follower");
    }

    private static async Task<string> GetGroupIdAsync(TestApplication application) =>
        ReplyFields.ParseInfo(await application.RunAsync("group-1", "RAFT.INFO"))["raft_dbid"];

    private static Task<TestApplication> StartAsync(
        string name = "cache",
        int spareNodes = 0,
        Func<IResourceBuilder<RedisRaftResource>,
        IResourceBuilder<RedisRaftResource>>? configure = null) => TestApplication.StartAsync(
            builder =>
            {
                var group = builder.AddRedisRaft(name, nodes: 3, spareNodes)
                    .WithPassword(builder.AddParameter("password", TestApplication.Password, secret: true))
                    .WithImage(ContainerEngine.RaftNodeImage, ContainerEngine.RaftNodeTag);
                return configure?.Invoke(group) ?? group;
            },
            RedisRuntime.Container);
}

using System.Runtime.Versioning;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Topologies.Raft;
using static Hosting.Tests.Topologies.Raft.RaftTestHelpers;

namespace Hosting.Tests.Topologies.Raft;

/// <summary>Tests adding and removing nodes in real Raft groups, and verifies that the membership survives a restart.</summary>
public sealed class RaftMemberRunTests
{
    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_spare_node_does_not_affect_health_and_can_be_added_as_a_voter()
    {
        await using var application = await StartAsync(spareNodes: 1);
        Assert.Equal(KnownResourceStates.NotStarted, await application.StateAsync("cache-4"));
        Assert.StartsWith("3 of 3 up", await application.PropertyAsync("cache", NodeStatus.TopologyProperty), StringComparison.Ordinal);
        await application.RunAsync(await LeaderAsync(application), "SET", "key", "value");

        var added = await application.ExecuteAsync("cache", MembershipCommands.AddNode);

        Message.Names(added.Message, "cache-4 joined", "4 nodes");
        await application.WaitForRoleAsync("cache-4", "follower");
        await application.WaitForPropertyAsync(
            "cache", NodeStatus.TopologyProperty, value => value!.StartsWith("4 of 4 up", StringComparison.Ordinal));
        await application.WaitUntilHealthyAsync("cache");
        await application.ExecuteAsync("cache-4", "transfer-leader-to-this");
        Assert.Equal("value", (await application.RunAsync("cache-4", "GET", "key")).AsString());
        var rejected = await application.TryExecuteAsync("cache", MembershipCommands.AddNode);
        Assert.StartsWith("cache has no spare nodes. Declare some", rejected.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_removed_leader_transfers_leadership_and_can_rejoin_with_a_new_ID()
    {
        await using var application = await StartAsync();
        var removed = await LeaderAsync(application);
        await application.RunAsync(removed, "SET", "key", "value");
        var id = await IdAsync(application, removed);

        await application.ExecuteAsync(removed, MembershipCommands.RemoveNode);

        Assert.Equal(KnownResourceStates.Finished, await application.StateAsync(removed));
        Assert.Null(await application.PropertyAsync(removed, NodeStatus.RoleProperty));
        await application.WaitForPropertyAsync(
            "cache", NodeStatus.TopologyProperty, value => value!.StartsWith("2 of 2 up, leader ", StringComparison.Ordinal));
        await application.WaitUntilHealthyAsync("cache");
        Assert.DoesNotContain(Port(application, removed), (await application.ConnectionStringAsync("cache"))!, StringComparison.Ordinal);
        Message.Names((await application.TryExecuteAsync(removed, MembershipCommands.RemoveNode)).Message, removed, "isn't part of");

        await application.ExecuteAsync("cache", MembershipCommands.AddNode);

        await application.WaitForRoleAsync(removed, "follower");
        Assert.True(await IdAsync(application, removed) > id);
        await application.ExecuteAsync(removed, "transfer-leader-to-this");
        Assert.Equal("value", (await application.RunAsync(removed, "GET", "key")).AsString());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Starting_a_spare_node_adds_it_to_the_group_so_that_it_can_replace_a_dead_node()
    {
        await using var application = await StartAsync(spareNodes: 1);
        var dead = (await FollowersAsync(application))[0];
        await application.ExecuteAsync(dead, CommandNames.Kill);
        var other = (await FollowersAsync(application)).First(node => node != dead);
        Assert.Contains(
            $"{dead} isn't healthy",
            (await application.TryExecuteAsync(other, MembershipCommands.RemoveNode)).Message,
            StringComparison.Ordinal);

        await application.ExecuteAsync("cache-4", KnownResourceCommands.StartCommand);
        await application.WaitForRoleAsync("cache-4", "follower");
        await application.ExecuteAsync(dead, MembershipCommands.RemoveNode);

        await application.WaitForPropertyAsync(
            "cache", NodeStatus.TopologyProperty, value => value!.StartsWith("3 of 3 up, leader ", StringComparison.Ordinal));
        await application.WaitUntilHealthyAsync("cache");
        await application.ExecuteAsync("cache", MembershipCommands.AddNode);
        await application.WaitForRoleAsync(dead, "follower");
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_persistent_group_keeps_its_membership_across_runs()
    {
        var folder = Directory.CreateTempSubdirectory("hosting-tests-");
        try
        {
            await using (var first = await StartAsync(folder.FullName, spareNodes: 1))
            {
                await first.RunAsync(await LeaderAsync(first), "SET", "key", "value");
                await first.ExecuteAsync("cache", MembershipCommands.AddNode);
                await first.ExecuteAsync("cache-1", MembershipCommands.RemoveNode);
            }

            await using var second = await StartAsync(folder.FullName, spareNodes: 1);

            Assert.Equal(KnownResourceStates.NotStarted, await second.StateAsync("cache-1"));
            await second.WaitForPropertyAsync(
                "cache", NodeStatus.TopologyProperty, value => value!.StartsWith("3 of 3 up, leader ", StringComparison.Ordinal));
            await second.ExecuteAsync("cache", MembershipCommands.AddNode);
            await second.ExecuteAsync("cache-1", "transfer-leader-to-this");
            Assert.Equal("value", (await second.RunAsync("cache-1", "GET", "key")).AsString());
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_node_that_comes_back_without_its_data_is_a_member_again()
    {
        await using var application = await StartAsync();
        var follower = (await FollowersAsync(application))[0];
        var folder = application.Resource<RedisNodeProcessResource>(follower).WorkingDirectory;
        await application.ExecuteAsync(follower, CommandNames.Kill);
        Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(folder);

        await application.ExecuteAsync(follower, KnownResourceCommands.StartCommand);

        await application.WaitForRoleAsync(follower, "follower");
        await application.WaitForPropertyAsync(
            "cache", NodeStatus.TopologyProperty, value => value!.StartsWith("3 of 3 up", StringComparison.Ordinal));
        await application.WaitUntilHealthyAsync("cache");
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    [Trait("Duration", "Long")]
    public async Task A_persistent_group_keeps_its_identity_and_data_across_runs()
    {
        var folder = Directory.CreateTempSubdirectory("hosting-tests-");
        try
        {
            string group;
            await using (var first = await StartAsync(folder.FullName))
            {
                await first.ExecuteAsync("cache", "transfer-leader");
                await first.RunAsync(await LeaderAsync(first), "SET", "key", "value");
                group = await GetIdentityAsync(first);
            }

            await using var second = await StartAsync(folder.FullName);

            Assert.Equal(group, await GetIdentityAsync(second));
            Assert.Equal("value", (await second.RunAsync(await LeaderAsync(second), "GET", "key")).AsString());
            Assert.Equal(
                UnixFileMode.UserRead | UnixFileMode.UserWrite,
                File.GetUnixFileMode(Path.Combine(folder.FullName, "cache-1", "redis.conf")));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}

using System.Runtime.Versioning;
using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Dashboard;
using RedisTopologies.Hosting.Topologies.Raft;
using static Hosting.Tests.Topologies.Raft.RaftRuns;

namespace Hosting.Tests.Topologies.Raft;

/// <summary>Tests adding and removing nodes in real Raft groups, and verifies that the membership survives a restart.</summary>
public sealed class RaftMemberRunTests
{
    [Fact]
    public async Task A_spare_node_is_no_illness_until_it_is_added_and_votes()
    {
        await using var application = await StartAsync(spareNodes: 1);
        Assert.Equal(KnownResourceStates.NotStarted, await application.StateAsync("cache-4"));
        Assert.StartsWith("3 of 3 up", await application.PropertyAsync("cache", NodeStatus.TopologyProperty), StringComparison.Ordinal);
        await application.RunAsync(await LeaderAsync(application), "SET", "key", "value");

        var added = await application.ExecuteAsync("cache", MemberCommands.AddNode);

        Assert.Equal("cache-4 joined cache, which now has 4 nodes", added.Message);
        await application.WaitForRoleAsync("cache-4", "follower");
        await application.WaitForPropertyAsync(
            "cache", NodeStatus.TopologyProperty, value => value!.StartsWith("4 of 4 up", StringComparison.Ordinal));
        await application.WaitUntilHealthyAsync("cache");
        await application.ExecuteAsync("cache-4", "transfer-leader-to-this");
        Assert.Equal("value", (await application.RunAsync("cache-4", "GET", "key")).AsString());
        var refused = await application.TryExecuteAsync("cache", MemberCommands.AddNode);
        Assert.StartsWith("cache has no spare nodes. Declare some", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leader_that_is_removed_hands_over_and_can_be_added_again_as_another_member()
    {
        await using var application = await StartAsync();
        var removed = await LeaderAsync(application);
        await application.RunAsync(removed, "SET", "key", "value");
        var id = await IdAsync(application, removed);

        await application.ExecuteAsync(removed, MemberCommands.RemoveNode);

        Assert.Equal(KnownResourceStates.Finished, await application.StateAsync(removed));
        Assert.Null(await application.PropertyAsync(removed, NodeStatus.RoleProperty));
        await application.WaitForPropertyAsync(
            "cache", NodeStatus.TopologyProperty, value => value!.StartsWith("2 of 2 up, leader ", StringComparison.Ordinal));
        await application.WaitUntilHealthyAsync("cache");
        Assert.DoesNotContain(Port(application, removed), (await application.ConnectionStringAsync("cache"))!, StringComparison.Ordinal);
        Assert.Equal(
            $"{removed} isn't part of the Raft group cache.",
            (await application.TryExecuteAsync(removed, MemberCommands.RemoveNode)).Message);

        await application.ExecuteAsync("cache", MemberCommands.AddNode);

        await application.WaitForRoleAsync(removed, "follower");
        Assert.True(await IdAsync(application, removed) > id);
        await application.ExecuteAsync(removed, "transfer-leader-to-this");
        Assert.Equal("value", (await application.RunAsync(removed, "GET", "key")).AsString());
    }

    [Fact]
    public async Task A_dead_node_is_replaced_by_a_spare_one_which_its_own_start_adds_too()
    {
        await using var application = await StartAsync(spareNodes: 1);
        var dead = (await FollowersAsync(application))[0];
        await application.ExecuteAsync(dead, NodeCommands.Kill);
        var other = (await FollowersAsync(application)).First(node => node != dead);
        Assert.Contains(
            "which is not a quorum",
            (await application.TryExecuteAsync(other, MemberCommands.RemoveNode)).Message,
            StringComparison.Ordinal);

        await application.ExecuteAsync("cache-4", KnownResourceCommands.StartCommand);
        await application.WaitForRoleAsync("cache-4", "follower");
        await application.ExecuteAsync(dead, MemberCommands.RemoveNode);

        await application.WaitForPropertyAsync(
            "cache", NodeStatus.TopologyProperty, value => value!.StartsWith("3 of 3 up, leader ", StringComparison.Ordinal));
        await application.WaitUntilHealthyAsync("cache");
        await application.ExecuteAsync("cache", MemberCommands.AddNode);
        await application.WaitForRoleAsync(dead, "follower");
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_group_that_keeps_its_data_has_the_members_that_it_had()
    {
        var folder = Directory.CreateTempSubdirectory("hosting-tests-");
        try
        {
            await using (var first = await StartAsync(folder.FullName, spareNodes: 1))
            {
                await first.RunAsync(await LeaderAsync(first), "SET", "key", "value");
                await first.ExecuteAsync("cache", MemberCommands.AddNode);
                await first.ExecuteAsync("cache-1", MemberCommands.RemoveNode);
            }

            await using var second = await StartAsync(folder.FullName, spareNodes: 1);

            Assert.Equal(KnownResourceStates.NotStarted, await second.StateAsync("cache-1"));
            await second.WaitForPropertyAsync(
                "cache", NodeStatus.TopologyProperty, value => value!.StartsWith("3 of 3 up, leader ", StringComparison.Ordinal));
            await second.ExecuteAsync("cache", MemberCommands.AddNode);
            await second.ExecuteAsync("cache-1", "transfer-leader-to-this");
            Assert.Equal("value", (await second.RunAsync("cache-1", "GET", "key")).AsString());
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task A_node_that_comes_back_without_its_data_is_a_member_again()
    {
        await using var application = await StartAsync();
        var follower = (await FollowersAsync(application))[0];
        var folder = application.Resource<RedisNodeProcessResource>(follower).WorkingDirectory;
        await application.ExecuteAsync(follower, NodeCommands.Kill);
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
    public async Task A_group_that_keeps_its_data_is_the_same_one_in_the_next_run()
    {
        var folder = Directory.CreateTempSubdirectory("hosting-tests-");
        try
        {
            string group;
            await using (var first = await StartAsync(folder.FullName))
            {
                await first.ExecuteAsync("cache", "transfer-leader");
                await first.RunAsync(await LeaderAsync(first), "SET", "key", "value");
                group = await GroupAsync(first);
            }

            await using var second = await StartAsync(folder.FullName);

            Assert.Equal(group, await GroupAsync(second));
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

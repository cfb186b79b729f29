using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Topologies.Raft;
using static Hosting.Tests.Topologies.Raft.RaftTestHelpers;

namespace Hosting.Tests.Topologies.Raft;

/// <summary>Tests Raft groups that run real servers under the Aspire orchestrator.</summary>
public sealed class RaftRunTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_group_forms_becomes_healthy_and_reports_roles_terms_and_lag()
    {
        await using var application = await StartStableAsync();
        var leader = await LeaderAsync(application);
        Assert.StartsWith(
            $"3 of 3 up, leader {leader}, term ",
            await application.PropertyAsync("cache", NodeStatus.TopologyProperty),
            StringComparison.Ordinal);
        foreach (var node in Nodes)
        {
            await application.WaitForRoleAsync(node, node == leader ? "leader" : "follower");
            Assert.Equal(node == leader ? null : leader, await application.PropertyAsync(node, "redis.leader"));
            Assert.NotEqual(
                0, long.Parse(await application.WaitForPropertyAsync(node, RaftStatus.TermProperty, value => value is not null)));
            await application.Notifications.WaitForResourceHealthyAsync(node, application.Deadline);
        }

        var before = long.Parse((await application.PropertyAsync(leader, RaftStatus.CommitIndexProperty))!);
        await application.RunAsync(leader, "SET", "key", "value");

        await application.WaitForPropertyAsync(leader, RaftStatus.CommitIndexProperty, value => long.Parse(value!) > before);
        await application.WaitForPropertyAsync(Nodes.First(node => node != leader), RaftStatus.LagProperty, value => value == "0");
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_transfer_command_changes_the_leader_without_losing_writes()
    {
        await using var application = await StartStableAsync();
        var before = await LeaderAsync(application);
        await application.RunAsync(before, "SET", "key", "value");

        var result = await application.ExecuteAsync("cache", "transfer-leader");

        var now = await LeaderAsync(application);
        Assert.NotEqual(before, now);
        Assert.Matches($@"^{now} is now the primary\. No writes were lost\. cache-\d is now a follower\.$", result.Message);
        Assert.Equal("follower", await application.PropertyAsync(before, NodeStatus.RoleProperty));
        Assert.Equal("value", (await application.RunAsync(now, "GET", "key")).AsString());
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task Leadership_can_be_transferred_to_a_follower_but_not_to_the_current_leader()
    {
        await using var application = await StartStableAsync();
        var follower = (await FollowersAsync(application))[^1];
        await application.ExecuteAsync(follower, "transfer-leader-to-this");
        Assert.Equal(follower, await LeaderAsync(application));
        var rejected = await application.TryExecuteAsync(follower, "transfer-leader-to-this");
        Assert.False(rejected.Success);
        Message.Names(rejected.Message, follower, "can't be promoted");
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_killed_leader_is_replaced_and_comes_back_as_a_follower()
    {
        await using var application = await StartAsync();
        var killed = await LeaderAsync(application);
        await application.RunAsync(killed, "SET", "key", "value");

        await application.ExecuteAsync(killed, CommandNames.Kill);

        await application.WaitForPropertyAsync("cache", NodeStatus.TopologyProperty, value =>
            value!.StartsWith("2 of 3 up, leader ", StringComparison.Ordinal) && !value.Contains(killed, StringComparison.Ordinal));
        await application.WaitForAsync("cache", snapshot => snapshot.HealthStatus == HealthStatus.Degraded);
        Assert.Equal("value", (await application.RunAsync(await LeaderAsync(application), "GET", "key")).AsString());
        await application.ExecuteAsync(killed, KnownResourceCommands.StartCommand);
        await application.WaitForRoleAsync(killed, "follower");
        await application.WaitUntilHealthyAsync("cache");
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_paused_leader_is_replaced_and_resumes_as_a_follower()
    {
        await using var application = await StartAsync();
        var paused = await LeaderAsync(application);
        await application.ExecuteAsync(paused, CommandNames.Pause);
        await application.WaitForRoleAsync(paused, NodeStatus.PausedRole);
        await application.WaitForPropertyAsync("cache", NodeStatus.TopologyProperty, value =>
            value!.StartsWith("2 of 3 up, leader ", StringComparison.Ordinal) && !value.Contains(paused, StringComparison.Ordinal));
        await application.ExecuteAsync(paused, CommandNames.Resume);
        await application.WaitForRoleAsync(paused, "follower");
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_partitioned_leader_is_replaced_and_rejoins_as_a_follower()
    {
        await using var application = await StartAsync();
        var partitioned = await LeaderAsync(application);

        await application.ExecuteAsync(partitioned, FaultCommands.Partition);

        await application.WaitForRoleAsync(partitioned, NodeStatus.PartitionedRole);
        await application.WaitForPropertyAsync("cache", NodeStatus.TopologyProperty, value =>
            value!.StartsWith("3 of 3 up, leader ", StringComparison.Ordinal) && !value.Contains(partitioned, StringComparison.Ordinal));
        await application.WaitForAsync("cache", snapshot => snapshot.HealthStatus == HealthStatus.Degraded);
        await application.ExecuteAsync(partitioned, FaultCommands.Heal);
        await application.WaitForRoleAsync(partitioned, "follower");
        await application.WaitUntilHealthyAsync("cache");
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Without_a_majority_the_group_is_unhealthy()
    {
        await using var application = await StartAsync();
        foreach (var follower in await FollowersAsync(application))
        {
            await application.ExecuteAsync(follower, CommandNames.Kill);
        }

        await application.WaitForAsync("cache", snapshot => snapshot.HealthStatus == HealthStatus.Unhealthy);
        await application.WaitForPropertyAsync("cache", NodeStatus.TopologyProperty, value => value == "1 of 3 up, no leader");
        await application.ExecuteAsync("cache", TopologyCommands.StartAll);
        await application.WaitUntilHealthyAsync("cache");
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task Every_node_takes_a_snapshot_and_the_show_command_lists_all_nodes()
    {
        await using var application = await StartStableAsync();
        await application.RunAsync(await LeaderAsync(application), "SET", "key", "value");

        var taken = await application.ExecuteAsync("cache", RaftCommands.TakeSnapshot);

        Assert.Equal("3 nodes took a snapshot", taken.Message);
        foreach (var node in Nodes)
        {
            var info = ReplyFields.ParseInfo(await application.RunAsync(node, "RAFT.INFO"));
            Assert.True(long.Parse(info["raft_snapshot_last_idx"]) > 0);
        }

        var shown = (await application.ExecuteAsync("cache", "show-raft")).Data!.Value;
        Assert.Contains("| leader |", shown, StringComparison.Ordinal);
        Assert.Equal(2, shown.Split("| follower |").Length - 1);
        Assert.Contains("| cache-1 cache-2 |", shown, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_group_whose_nodes_are_all_restarted_is_healthy_again_and_has_its_data()
    {
        await using var application = await StartAsync();
        await application.RunAsync(await LeaderAsync(application), "SET", "key", "value");
        await application.ExecuteAsync("cache", TopologyCommands.RestartAll);
        Assert.Equal("value", (await application.RunAsync(await LeaderAsync(application), "GET", "key")).AsString());
    }
}

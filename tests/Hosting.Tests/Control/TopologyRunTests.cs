using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.Commands;
using TestServers;

namespace Hosting.Tests.Control;

/// <summary>Tests topologies that run real servers under the Aspire orchestrator.</summary>
public sealed class TopologyRunTests
{
    [Theory]
    [InlineData(RedisMode.MasterReplica)]
    [InlineData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Cluster)]
    [Trait("Duration", "Long")]
    public async Task The_failover_command_completes_after_the_roles_have_changed(RedisMode mode)
    {
        await using var application = await TestApplication.StartAsync(builder => TestTopologies.Add(builder, mode));
        var before = await MastersAsync(application);
        var result = await application.ExecuteAsync("cache", "fail-over");
        var after = await MastersAsync(application);
        Assert.Single(after.Except(before));
        Assert.Contains(after.Except(before).Single(), result.Message, StringComparison.Ordinal);
        Assert.Equal("replica", await application.PropertyAsync(before.Except(after).Single(), NodeStatus.RoleProperty));
        await application.WaitUntilHealthyAsync("cache");
    }

    [Fact]
    public async Task The_promote_command_promotes_a_replica_and_rejects_a_master()
    {
        await using var application = await TestApplication.StartAsync(builder => TestTopologies.Add(builder, RedisMode.MasterReplica));
        await application.ExecuteAsync("cache-3", "fail-over-to-this");
        Assert.Equal(["cache-3"], await MastersAsync(application));
        var rejected = await application.TryExecuteAsync("cache-3", "fail-over-to-this");
        Assert.False(rejected.Success);
        Message.Names(rejected.Message, "cache-3", "can't be promoted");
    }

    [Fact]
    public async Task The_failover_command_replaces_a_killed_master_when_there_are_no_sentinels()
    {
        await using var application = await TestApplication.StartAsync(builder => TestTopologies.Add(builder, RedisMode.MasterReplica));
        await application.ExecuteAsync("cache-1", CommandNames.Kill);
        var broken = await application.Notifications.WaitForResourceAsync(
            "cache", update => update.Snapshot.HealthStatus == HealthStatus.Unhealthy, application.Deadline);
        var command = application.Resource<RedisTopologyResource>("cache").Annotations
            .OfType<ResourceCommandAnnotation>().Single(command => command.Name == "fail-over");

        Assert.Equal(ResourceCommandState.Enabled, command.UpdateState(
            new UpdateCommandStateContext { ResourceSnapshot = broken.Snapshot, Services = application.Services }));
        await application.ExecuteAsync("cache", "fail-over");

        Assert.DoesNotContain("cache-1", await MastersAsync(application));
    }

    [Theory]
    [InlineData(RedisMode.Sentinel)]
    [NightlyData(RedisMode.Cluster)]
    [Trait("Duration", "Long")]
    public async Task A_killed_master_is_replaced_and_comes_back_as_a_replica(RedisMode mode)
    {
        await using var application = await TestApplication.StartAsync(builder => TestTopologies.Add(builder, mode));
        await TestTopologies.AssertKilledMasterRejoinsAsync(application, mode);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_restarted_replica_follows_the_current_master()
    {
        await using var application = await TestApplication.StartAsync(builder => TestTopologies.Add(builder, RedisMode.MasterReplica));
        await application.ExecuteAsync("cache-3", KnownResourceCommands.StopCommand);
        await application.WaitForRoleAsync("cache-3", NodeStatus.UnresponsiveRole);
        await application.ExecuteAsync("cache-2", "fail-over-to-this");
        await application.ExecuteAsync("cache-3", KnownResourceCommands.StartCommand);
        await application.WaitForPropertyAsync("cache-3", "redis.master", master => master == "cache-2");
        await application.WaitUntilHealthyAsync("cache");
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_restarted_primary_hands_over_its_role_and_keeps_its_data()
    {
        await using var application = await TestApplication.StartAsync(builder => TestTopologies.Add(builder, RedisMode.MasterReplica));
        await application.RunAsync("cache-1", "SET", "key", "value");
        await application.ExecuteAsync("cache-1", KnownResourceCommands.RestartCommand);
        await application.WaitForRoleAsync("cache-1", "replica");
        await application.WaitUntilHealthyAsync("cache");
        await Eventually.Is(async () => (await application.RunAsync("cache-1", "GET", "key")).AsString() == "value");
        await Eventually.Is(async () => (await application.RunAsync("cache-2", "GET", "key")).AsString() == "value");
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_old_primary_keeps_its_data_after_a_manual_promotion()
    {
        await using var application = await TestApplication.StartAsync(builder => TestTopologies.Add(builder, RedisMode.MasterReplica));
        await application.RunAsync("cache-1", "SET", "key", "old");

        await application.RunAsync("cache-2", "REPLICAOF", "NO", "ONE");
        await Eventually.Is(() => application.Services.Running("cache").Controller.Description!.ProblemText.Contains("'demote'"));

        Assert.Equal("old", (await application.RunAsync("cache-1", "GET", "key")).AsString());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_paused_node_is_unresponsive_until_it_is_resumed()
    {
        await using var application = await TestApplication.StartAsync(builder => TestTopologies.Add(builder, RedisMode.MasterReplica));
        await application.ExecuteAsync("cache-2", CommandNames.Pause);
        await application.WaitForRoleAsync("cache-2", NodeStatus.PausedRole);
        await application.ExecuteAsync("cache-2", CommandNames.Resume);
        await application.WaitForRoleAsync("cache-2", "replica");
    }

    [Theory]
    [InlineData(RedisMode.MasterReplica, "3 of 3 up, primary cache-1")]
    [InlineData(RedisMode.Sentinel, "6 of 6 up, primary cache-1")]
    [NightlyData(RedisMode.Cluster, "6 of 6 up, primaries cache-1, cache-2, cache-3")]
    [Trait("Duration", "Long")]
    public async Task A_topology_whose_nodes_are_all_restarted_is_healthy_again(RedisMode mode, string summary)
    {
        await using var application = await TestApplication.StartAsync(builder => TestTopologies.Add(builder, mode));
        await application.ExecuteAsync("cache", TopologyCommands.RestartAll);
        Assert.Equal(summary, await application.PropertyAsync("cache", NodeStatus.TopologyProperty));
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_topology_whose_nodes_are_all_stopped_is_stopped_and_can_be_started()
    {
        await using var application = await TestApplication.StartAsync(builder => TestTopologies.Add(builder, RedisMode.Sentinel));
        await application.ExecuteAsync("cache", TopologyCommands.StopAll);
        var stopped = await application.WaitForStateAsync("cache", "Stopped");
        Assert.Equal(
            [TopologyCommands.StartAll, KnownResourceCommands.StartCommand],
            stopped.Commands.Where(command => command.State == ResourceCommandState.Enabled).Select(command => command.Name));
        await application.ExecuteAsync("cache", TopologyCommands.StartAll);
        await application.WaitUntilHealthyAsync("cache");
        Assert.Equal(KnownResourceStates.Running, await application.StateAsync("cache"));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_killed_node_keeps_its_URL_and_is_shown_as_unresponsive()
    {
        await using var application = await TestApplication.StartAsync(builder => TestTopologies.Add(builder, RedisMode.MasterReplica));
        await application.ExecuteAsync("cache-3", CommandNames.Kill);
        var address = application.Resource<IRedisNodeResource>("cache-3").GetEndpoint("tcp");
        await application.WaitForAsync("cache-3", snapshot => snapshot.Urls.Any(url =>
            !url.IsInactive && url.DisplayProperties.DisplayName == $"not answering {address.Host}:{address.Port}"));
    }

    internal static async Task<IReadOnlyList<string>> MastersAsync(TestApplication application)
    {
        var masters = new List<string>();
        foreach (var node in application.Resource<RedisTopologyResource>("cache").DataNodes)
        {
            if (await application.PropertyAsync(node.Name, NodeStatus.RoleProperty) == "master")
            {
                masters.Add(node.Name);
            }
        }

        return masters;
    }
}

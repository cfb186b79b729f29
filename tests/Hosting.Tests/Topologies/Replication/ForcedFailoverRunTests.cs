using RedisLib;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.Commands;
using TestServers;

namespace Hosting.Tests.Topologies.Replication;

public sealed class ForcedFailoverRunTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    [Fact]
    [Trait("Duration", "Long")]
    public Task A_partitioned_master_is_replaced_by_force_and_demoted_after_the_heal() => CheckAsync(onRaftNode: false, replicas: 1);

    [Fact]
    [Trait("Duration", "Long")]
    public Task A_partitioned_RaftNode_master_is_replaced_by_force_and_demoted() => CheckAsync(onRaftNode: true, replicas: 2);

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Forcing_a_failover_loses_nothing_if_the_primary_is_reachable()
    {
        await using var application = await TestApplication.StartAsync(builder => builder.AddRedisReplication("cache", replicas: 1));
        await application.RunAsync("cache-1", "SET", "key", "value");

        await application.ExecuteAsync("cache", OperatorCommands.ForceFailOver);

        await application.WaitForRoleAsync("cache-1", "replica");
        Assert.Equal("value", (await application.RunAsync("cache-2", "GET", "key")).AsString());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_replaced_primary_keeps_its_writes_after_a_restart_and_cannot_be_removed()
    {
        await using var application =
            await TestApplication.StartAsync(builder => builder.AddRedisReplication("cache", replicas: 1).WithFaultInjection());
        await application.ExecuteAsync("cache-1", FaultCommands.Partition);
        await application.RunAsync("cache-1", "SET", "key", "old");
        await application.ExecuteAsync("cache", OperatorCommands.ForceFailOver);
        await application.RunAsync("cache-2", "SET", "key", "new");
        await application.ExecuteAsync("cache", FaultCommands.Heal);
        var record = $"{application.Services.Running("cache").Plan.Directory.GetNodePath("cache-1")}/record-v1";
        await Eventually.Is(() => File.ReadAllText(record).Contains("diverged", StringComparison.Ordinal));

        await application.ExecuteAsync("cache-1", KnownResourceCommands.RestartCommand);

        await application.WaitForPropertyAsync(
            "cache-1", NodeStatus.ProblemProperty, text => text?.Contains("was a second primary", StringComparison.Ordinal) == true);
        Assert.Equal("old", (await application.RunAsync("cache-1", "GET", "key")).AsString());
        await AssertFailsAsync(application, "cache", ResizeCommands.RemoveReplica, "it's a second primary");
        await application.ExecuteAsync("cache-1", OperatorCommands.Demote);
        Assert.Equal("new", (await application.RunAsync("cache-1", "GET", "key")).AsString());
    }

    [Theory]
    [Trait("Duration", "Long")]
    [InlineData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Cluster)]
    [InlineData(RedisMode.Raft)]
    [Trait("Tier", "Nightly")]
    public async Task Other_topologies_reject_a_failover_while_the_primary_is_partitioned(RedisMode mode)
    {
        await using var application = await TestApplication.StartAsync(builder => TestTopologies.Add(builder, mode).WithFaultInjection());
        var controller = application.Services.Running("cache").Controller;
        var (primary, masters) = (controller.GetName(controller.Description!.Masters[0]), controller.Description.Masters.Count);
        await application.ExecuteAsync(primary, FaultCommands.Partition);

        await AssertFailsAsync(application, "cache", "fail-over", "Run 'heal' first.");
        Assert.True(await controller.WaitForStateAsync(
            now => now.Nodes.Count(node => node.Role == NodeRole.Master && controller.GetName(node.Endpoint) != primary) == masters,
            Timeout,
            application.Deadline));
        await AssertFailsAsync(application, "cache", "fail-over", $"separates {primary} from");
        await Assert.ThrowsAsync<RedisAdministrationException>(() => controller.ForceFailOverAsync(null, application.Deadline));

        await application.ExecuteAsync("cache", FaultCommands.Heal);
        await application.WaitUntilHealthyAsync("cache");
        await application.ExecuteAsync("cache", "fail-over");
    }

    private static async Task CheckAsync(bool onRaftNode, int replicas)
    {
        await using var application = await TestApplication.StartAsync(
            builder => builder.AddRedisReplication("cache", replicas).WithRaftNode(onRaftNode).WithTls(false).WithFaultInjection());
        var controller = application.Services.Running("cache").Controller;
        var relay = new RedisEndpoint("127.0.0.1", application.Resource<RedisTopologyResource>("cache").PrimaryReference.Port);
        var options = await controller.GetConnectionOptionsAsync("cache-1", Timeout, application.Deadline);
        await using var client = new NodeConnection(options with { Endpoint = relay, ConnectTo = null });
        await client.WaitUntilConnectedAsync(application.Deadline);
        await client.ExecuteAsync(RedisCommand.Create("SET", "key", "replicated"));
        await client.ExecuteAsync(RedisCommand.Create("WAIT", replicas, 0));
        await WaitForDemoteAsync(application, ResourceCommandState.Hidden);

        await application.ExecuteAsync("cache-1", FaultCommands.Partition);
        await client.ExecuteAsync(RedisCommand.Create("SET", "key", "lost"));
        await AssertFailsAsync(application, "cache", "fail-over", "'force-fail-over'");
        await Assert.ThrowsAsync<RedisAdministrationException>(() => controller.ForceFailOverAsync("other", application.Deadline));
        await application.ExecuteAsync("cache", OperatorCommands.ForceFailOver);

        var promoted = controller.GetName(Assert.Single(controller.Description!.Masters));
        Assert.NotEqual("cache-1", promoted);
        Assert.Contains("'demote'", await application.PropertyAsync("cache-1", NodeStatus.ProblemProperty), StringComparison.Ordinal);
        await WaitForDemoteAsync(application, ResourceCommandState.Enabled);
        await Eventually.Is(
            async () => await Record.ExceptionAsync(async () => await client.ExecuteAsync(RedisCommand.Create("SET", "after", 1))) is null,
            Timeout);
        Assert.Equal("1", (await application.RunAsync(promoted, "GET", "after")).AsString());
        await AssertFailsAsync(application, "cache-1", OperatorCommands.Demote, "Run 'heal' first.");
        await AssertFailsAsync(application, promoted, OperatorCommands.Demote, "it is the current primary");

        await application.ExecuteAsync("cache", FaultCommands.Heal);
        Assert.Equal("lost", (await application.RunAsync("cache-1", "GET", "key")).AsString());
        await application.ExecuteAsync("cache-1", OperatorCommands.Demote);

        Assert.Equal("replicated", (await application.RunAsync("cache-1", "GET", "key")).AsString());
        Assert.Equal("1", (await application.RunAsync("cache-1", "GET", "after")).AsString());
        await application.WaitUntilHealthyAsync("cache");
        await WaitForDemoteAsync(application, ResourceCommandState.Hidden);
    }

    private static Task<CustomResourceSnapshot> WaitForDemoteAsync(TestApplication application, ResourceCommandState state) =>
        application.WaitForAsync(
            "cache-1", snapshot => snapshot.Commands.Any(command => command.Name == OperatorCommands.Demote && command.State == state));

    private static async Task AssertFailsAsync(TestApplication application, string resource, string command, string message)
    {
        var result = await application.TryExecuteAsync(resource, command);
        Assert.False(result.Success);
        Assert.Contains(message, result.Message, StringComparison.Ordinal);
    }
}

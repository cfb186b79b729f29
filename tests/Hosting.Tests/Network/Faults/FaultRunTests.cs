using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib;
using RedisLib.Connections;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Network.Faults;
using TestServers;

namespace Hosting.Tests.Network.Faults;

public sealed class FaultRunTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly RedisCommand Increment = RedisCommand.Create("INCR", "counter");

    [Fact]
    [Trait("Duration", "Long")]
    public Task Every_fault_takes_effect_and_ends() => CheckEveryFaultAsync(tls: true, RedisRuntime.Process);

    [Fact]
    [Trait("Duration", "Long")]
    public Task Every_fault_takes_effect_and_ends_without_TLS() => CheckEveryFaultAsync(tls: false, RedisRuntime.Process);

    [ContainerTheory]
    [Trait("Needs", "Containers")]
    [InlineData(false)]
    [NightlyData(true)]
    public Task Every_fault_takes_effect_on_containers(bool tls) => CheckEveryFaultAsync(tls, RedisRuntime.Container);

    [Theory]
    [Trait("Duration", "Long")]
    [NightlyData(RedisMode.Sentinel, false)]
    [InlineData(RedisMode.Cluster, true)]
    [NightlyData(RedisMode.Raft, true)]
    public Task The_peers_of_a_partitioned_primary_replace_it(RedisMode mode, bool tls) =>
        CheckFailoverAsync(mode, tls, RedisRuntime.Process);

    [ContainerTheory]
    [Trait("Needs", "Containers")]
    [InlineData(RedisMode.Sentinel, true)]
    [InlineData(RedisMode.Cluster, false)]
    [InlineData(RedisMode.Cluster, true)]
    [Trait("Tier", "Nightly")]
    public Task The_peers_of_a_partitioned_container_replace_it(RedisMode mode, bool tls) =>
        CheckFailoverAsync(mode, tls, RedisRuntime.Container);

    [Fact]
    public async Task Without_the_call_there_is_no_relay_and_no_fault_command()
    {
        var builder = TestApplication.NewBuilder();
        var topology = builder.AddRedisSentinel("cache").WithRuntime(RedisRuntime.Process).Resource;
        await using var application = await builder.PrepareAsync();
        Assert.DoesNotContain(
            topology.Nodes.SelectMany(node => node.Annotations.OfType<ResourceCommandAnnotation>()),
            command => command.Name is FaultCommands.Partition or FaultCommands.AddLatency);
        Assert.Empty(topology.CreatePlan().Faults.DirectPorts);

        var faults = application.Services.Running("cache").Controller.Faults;
        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(
            () => faults.InjectAsync(new NetworkFault.Partition("cache-1"), CancellationToken.None));
        Assert.Contains("Call WithFaultInjection()", failure.Message, StringComparison.Ordinal);
    }

    private static Task<TestApplication> StartAsync(
        Func<IDistributedApplicationBuilder, IResourceBuilder<RedisTopologyResource>> add, bool tls, RedisRuntime runtime) =>
        TestApplication.StartAsync(
            builder => runtime == RedisRuntime.Container
                ? add(builder).WithTls(tls).WithFaultInjection().WithImage(ContainerEngine.Image, ContainerEngine.Tag)
                : add(builder).WithTls(tls).WithFaultInjection(),
            runtime);

    private static async Task CheckFailoverAsync(RedisMode mode, bool tls, RedisRuntime runtime)
    {
        await using var application = await StartAsync(builder => TestTopologies.Add(builder, mode).WithTimeForHandshakes(), tls, runtime);
        var controller = application.Services.Running("cache").Controller;
        var primary = controller.Description!.Masters[0];
        var name = controller.GetName(primary);

        await application.ExecuteAsync(name, FaultCommands.Partition);
        var other = controller.Description.Nodes.First(node => node.MasterEndpoint == primary && node.Endpoint != primary).Endpoint;
        var isReplaced = await controller.WaitForStateAsync(
            now => now.Nodes.Any(node => node.Role == RedisLib.Administration.NodeRole.Master && node.Endpoint != primary
                && (mode != RedisMode.Cluster || node.Endpoint == other)),
            Timeout,
            application.Deadline);
        Assert.True(isReplaced, $"{name} wasn't replaced by {other}: {string.Join('\n', controller.Description.Nodes)}");

        await application.ExecuteAsync(name, FaultCommands.Heal);
        await application.WaitForRoleAsync(name, mode == RedisMode.Raft ? "follower" : "replica");
        await application.WaitUntilHealthyAsync("cache");
    }

    private static async Task CheckEveryFaultAsync(bool tls, RedisRuntime runtime)
    {
        await using var application = await StartAsync(builder => builder.AddRedisReplication("cache", replicas: 1), tls, runtime);
        var controller = application.Services.Running("cache").Controller;
        var options = await controller.GetConnectionOptionsAsync("cache-1", Timeout, application.Deadline);
        Assert.StartsWith($"{options.Endpoint},", Normalize(await application.ConnectionStringAsync("cache")), StringComparison.Ordinal);
        await using var client = new NodeConnection(options with { ConnectTo = null });
        var run = new Run(application, controller.Faults, client);

        await run.CheckInvalidArgumentsAsync();
        await run.CheckReplicationIsHeldAsync("cache-1", FaultCommands.Partition);
        await run.CheckReplicationIsHeldAsync("cache", FaultCommands.Split, "nodes", "cache-2");
        await run.CheckReplicationIsHeldAsync("cache-1", FaultCommands.CutOneWay, "to", "cache-2");
        await run.CheckReplicationIsHeldAsync("cache-1", FaultCommands.AddReplicationLag, "milliseconds", "60000");
        await run.CheckClientCutAsync();
        await run.CheckSlowAsync(1, FaultCommands.AddLatency, "milliseconds", "250");
        await run.CheckSlowAsync(20_000, FaultCommands.LimitBandwidth, "kilobytes", "100");
        await run.CheckDroppedReplyAsync();
        await run.CheckResetAsync();

        await run.ExecuteAsync("cache-2", FaultCommands.Partition);
        await run.ExecuteAsync("cache-2", CommandNames.Kill);
        await run.ExecuteAsync("cache-2", KnownResourceCommands.StartCommand);
        await application.WaitForRoleAsync("cache-2", "replica");
        await application.WaitUntilHealthyAsync("cache");
        await run.CheckReplicatesAsync();

        // The announced port of a dead master is closed, and the lagging write dies with the master.
        await run.ExecuteAsync("cache-1", FaultCommands.AddReplicationLag, "milliseconds", "60000");
        var lost = await run.IncrementAsync();
        await application.ExecuteAsync("cache-1", CommandNames.Kill);
        await Eventually.Is(() => IsRefusedAsync(options.Endpoint), Timeout);
        await application.ExecuteAsync("cache", FaultCommands.Heal);
        await application.ExecuteAsync("cache", "fail-over");
        Assert.Equal($"{lost - 1}", (await application.RunAsync("cache-2", "GET", "counter")).AsString());
        await application.ExecuteAsync("cache-1", KnownResourceCommands.StartCommand);
        await run.WaitUntilRespondingAsync();
    }

    private static string Normalize(string? text) => text!.Replace("localhost", "127.0.0.1", StringComparison.Ordinal);

    private static async Task<bool> IsRefusedAsync(RedisEndpoint endpoint)
    {
        using var probe = new System.Net.Sockets.TcpClient();
        return await Record.ExceptionAsync(() => probe.ConnectAsync(endpoint.Host, endpoint.Port)) is not null;
    }

    /// <summary>Checks faults on a master, <c>cache-1</c>, that has one replica and one client.</summary>
    private sealed class Run(TestApplication application, FaultInjector faults, NodeConnection client)
    {
        public async Task CheckInvalidArgumentsAsync()
        {
            async Task AssertFailsAsync(string message, string resource, string command, params string[] argument) =>
                Assert.Contains(message, (await TryExecuteAsync(resource, command, argument)).Message, StringComparison.Ordinal);

            await AssertFailsAsync("has no node 'other'", "cache", FaultCommands.Split, "nodes", "cache-1,other");
            await AssertFailsAsync("no effect", "cache", FaultCommands.Split, "nodes", "cache-1, cache-2");
            await AssertFailsAsync("from 1 to 60000", "cache-1", FaultCommands.AddLatency, "milliseconds", "60001");
            await AssertFailsAsync("single command name", "cache-1", FaultCommands.DropReply, "command", "INCR k");
            Assert.Empty(faults.Active);
        }

        public async Task CheckReplicationIsHeldAsync(string resource, string command, params string[] argument)
        {
            await CheckReplicatesAsync();
            await ExecuteAsync(resource, command, argument);
            var value = await IncrementAsync();
            Assert.Equal(0, (await client.ExecuteAsync(RedisCommand.Create("WAIT", 1, 200))).AsInt64());
            Assert.NotEqual($"{value}", await ReadAsync("cache-2"));
            await Eventually.Is(() => Assert.Single(faults.Active).AffectedBytes > 0, Timeout);

            var node = faults.Active[0].Fault.Nodes[0];
            Assert.Equal(faults.Active[0].Fault.Description, await application.PropertyAsync(node, NodeStatus.FaultsProperty));
            await application.WaitForAsync(node, snapshot => snapshot.HealthStatus == HealthStatus.Degraded);
            await ExecuteAsync(resource, FaultCommands.Heal);
            await Eventually.Is(async () => await ReadAsync("cache-2") == $"{value}", Timeout);
            Assert.Null(await application.PropertyAsync(node, NodeStatus.FaultsProperty));
        }

        public async Task CheckClientCutAsync()
        {
            var before = await IncrementAsync();
            await ExecuteAsync("cache-1", FaultCommands.CutOffClients);
            var held = IncrementAsync();
            await Eventually.Is(() => faults.QueuedBytes > 0, Timeout);

            await application.RunAsync("cache-1", "INCR", "counter");
            await Eventually.Is(async () => await ReadAsync("cache-2") == $"{before + 1}", Timeout);
            await ExecuteAsync("cache-1", FaultCommands.Heal);
            Assert.Equal(before + 2, await held);
        }

        /// <summary>Checks that an <c>ECHO</c> of the given size can't complete in less than 200 ms.</summary>
        public async Task CheckSlowAsync(int bytes, string command, params string[] argument)
        {
            await ExecuteAsync("cache-1", command, argument);
            var start = Stopwatch.GetTimestamp();
            Assert.Equal(bytes, (await client.ExecuteAsync(RedisCommand.Create("ECHO", new string('x', bytes)))).AsString().Length);
            Assert.InRange(Stopwatch.GetElapsedTime(start), TimeSpan.FromMilliseconds(200), Timeout);
            await ExecuteAsync("cache-1", FaultCommands.Heal);
        }

        public async Task CheckDroppedReplyAsync()
        {
            var before = await IncrementAsync();
            await ExecuteAsync("cache-1", FaultCommands.DropReply);
            await WaitUntilRespondingAsync();

            var failure = await Assert.ThrowsAsync<RedisConnectionException>(IncrementAsync);
            Assert.True(failure.MayHaveBeenApplied);
            Assert.Equal(before + 2, await IncrementAsync());
            await Eventually.Is(() => faults.Active.Count == 0, Timeout);
        }

        public async Task CheckResetAsync()
        {
            var before = (await client.ExecuteAsync(RedisCommand.Create("CLIENT", "ID"))).AsInt64();
            Assert.Equal("Reset 2 connections of cache-1", (await TryExecuteAsync("cache-1", FaultCommands.ResetConnections, [])).Message);
            await WaitUntilRespondingAsync();

            Assert.NotEqual(before, (await client.ExecuteAsync(RedisCommand.Create("CLIENT", "ID"))).AsInt64());
            await CheckReplicatesAsync();
        }

        public async Task CheckReplicatesAsync()
        {
            var value = await IncrementAsync();
            await Eventually.Is(async () => await ReadAsync("cache-2") == $"{value}", Timeout);
        }

        public async Task<long> IncrementAsync()
        {
            await client.WaitUntilConnectedAsync(application.Deadline);
            return (await client.ExecuteAsync(Increment, application.Deadline)).AsInt64();
        }

        public async Task ExecuteAsync(string resource, string command, params string[] argument)
        {
            var result = await TryExecuteAsync(resource, command, argument);
            Assert.True(result.Success, $"{command} on {resource}: {result.Message}");
        }

        public Task WaitUntilRespondingAsync() => Eventually.Is(
            async () => await Record.ExceptionAsync(async () => await client.ExecuteAsync(RedisCommand.Create("PING"))) is null, Timeout);

        private async Task<string?> ReadAsync(string node) =>
            await application.RunAsync(node, "GET", "counter") is { IsNull: false } reply ? reply.AsString() : null;

        private Task<ExecuteCommandResult> TryExecuteAsync(string resource, string command, string[] argument) =>
            argument is [var name, var value]
                ? application.Services.GetRequiredService<ResourceCommandService>().ExecuteCommandAsync(
                    application.Resource<IResource>(resource),
                    command,
                    new([new InteractionInput { Name = name, InputType = InputType.Text, Value = value }]),
                    application.Deadline)
                : application.TryExecuteAsync(resource, command);
    }
}

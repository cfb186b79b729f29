using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Dashboard.Commands;

namespace Hosting.Tests.Dashboard.Commands;

public sealed class LifecycleCommandsTests : IDisposable
{
    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromSeconds(30));

    [Fact]
    public async Task Nodes_that_were_never_started_are_not_waited_for_when_all_are_stopped()
    {
        var builder = TestApplication.NewBuilder();
        var topology = builder.AddRedisReplication("cache").WithRuntime(RedisRuntime.Process).Resource;
        await using var application = await BuildAsync(builder, topology, KnownResourceStates.NotStarted);

        var result = await application.ResourceCommands.ExecuteCommandAsync(topology, TopologyCommands.StopAll, _timeout.Token);

        Assert.True(result.Success, result.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_that_does_not_stop_is_reported_after_the_timeout(bool hangs)
    {
        const string Command = "stop-without-effect";
        var step = new NodeStep(Command, _ => true, KnownResourceStates.TerminalStates, TimeSpan.FromMilliseconds(200));
        var builder = TestApplication.NewBuilder();
        var topology = builder.AddRedisReplication("cache", replicas: 0).WithRuntime(RedisRuntime.Process).Resource;
        foreach (var node in topology.DataNodes.Cast<RedisNodeProcessResource>())
        {
            builder.CreateResourceBuilder(node).WithCommand(
                Command,
                "Stop",
                async context =>
                {
                    await (hangs ? new TaskCompletionSource().Task : Task.CompletedTask).WaitAsync(context.CancellationToken);
                    return CommandResults.Success();
                },
                new CommandOptions());
        }

        await using var application = await BuildAsync(builder, topology, KnownResourceStates.Running);

        var result = await step.RunAsync(application.Services.Running("cache").Services, topology.DataNodes, _timeout.Token);

        Assert.False(result!.Success);
        Message.Names(result.Message, Command, "cache-1", "0.2 s");
    }

    public void Dispose() => _timeout.Dispose();

    /// <summary>Builds an application without starting it, and publishes the given state for every node.</summary>
    private static async Task<DistributedApplication> BuildAsync(
        IDistributedApplicationBuilder builder, RedisTopologyResource topology, string state)
    {
        var application = await builder.PrepareAsync();
        foreach (var node in topology.Nodes)
        {
            await application.ResourceNotifications.PublishUpdateAsync(node, snapshot => snapshot with { State = state });
        }

        return application;
    }
}

using RedisTopologies.Hosting.Control.Lifecycle;

namespace Hosting.Tests.Control.Lifecycle;

public sealed class NodeStatesTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    [Theory]
    [InlineData("Running", true)]
    [InlineData("Checking", true)]
    [InlineData("Starting", false)]
    [InlineData("Finished", false)]
    [InlineData(null, false)]
    public void A_node_counts_as_running_during_a_health_check(string? state, bool isRunning) =>
        Assert.Equal(isRunning, NodeStates.IsRunning(state));

    [Theory]
    [InlineData("RuntimeUnhealthy", null, "container runtime")]
    [InlineData("FailedToStart", null, "failed to start")]
    [InlineData("Exited", 1, "exit code 1")]
    public async Task A_node_that_fails_or_exits_ends_the_wait_with_a_reason(string state, int? exitCode, string reason)
    {
        var builder = TestApplication.NewBuilder();
        var topology = builder.AddRedisReplication("cache").WithRuntime(RedisRuntime.Process).Resource;
        await using var application = builder.Build();
        using var limit = new CancellationTokenSource(Deadline);

        var ended = NodeStates.WaitForAnyExitAsync(application.ResourceNotifications, topology.CreatePlan(), limit.Token);
        await application.ResourceNotifications.PublishUpdateAsync(
            topology.DataNodes[1], snapshot => snapshot with { State = state, ExitCode = exitCode });

        Message.Names(await ended, "cache-2", reason);
    }
}

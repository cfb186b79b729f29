using RedisTopologies.Hosting.Control.Lifecycle;

namespace Hosting.Tests.Control.Lifecycle;

public sealed class NodeStepTests
{
    [Theory]
    [InlineData("Finished", 0, false)]
    [InlineData("Starting", 1, false)]
    [InlineData("Running", 1, true)]
    [InlineData("Finished", 1, true)]
    [InlineData("FailedToStart", 0, true)]
    public void A_start_is_not_completed_by_the_exit_of_the_previous_run(string state, int startedAt, bool expected) =>
        Assert.Equal(expected, NodeStep.Start.IsOutcome(Snapshot("Finished", startedAt: 0), Snapshot(state, startedAt)));

    [Fact]
    public void A_stop_is_completed_by_the_exit_of_the_current_run() =>
        Assert.True(NodeStep.Stop.IsOutcome(Snapshot("Running", startedAt: 0), Snapshot("Finished", startedAt: 0)));

    private static CustomResourceSnapshot Snapshot(string state, int startedAt) => new()
    {
        ResourceType = "Executable",
        Properties = [],
        State = state,
        StartTimeStamp = DateTime.UnixEpoch.AddSeconds(startedAt),
    };
}

using RedisTopologies;

namespace Hosting.Tests.Drills;

/// <summary>The drill that the Windows and macOS jobs run for every commit. It must not need redis-server, containers or a shell.</summary>
[Trait("Duration", "Long")]
[Trait("Tier", "Nightly")]
public sealed class PortableDrillTests
{
    [Fact]
    public async Task A_drill_on_RaftNode_fails_the_plain_app_and_passes_the_resilient_one()
    {
        await using var application = await DrilledApplication.StartAsync(cache =>
        {
            cache.AsProcess().AsTopology().WithRaftNode();
            cache.AddOrders("plain");
            cache.AddOrders("resilient", "resilient");
        });

        var report = await application.DrillAsync(
            [DrillScenario.DemotedPrimary],
            options => options.AddRequest("plain", "/orders").AddRequest("resilient", "/orders")
                .RecoveryTimeout = TimeSpan.FromSeconds(15));

        report.AssertResults("plain demoted-primary Failed stays-on-replica");
        Assert.Contains(report.Results, result => result is { Resource: "resilient", Outcome: DrillOutcome.Passed });
        await application.AssertRestoredAsync("plain");
    }
}

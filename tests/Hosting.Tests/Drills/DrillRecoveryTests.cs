using RedisTopologies;
using TestServers;

namespace Hosting.Tests.Drills;

/// <summary>Drills the planted bugs that depend on what a drill does, which a replayed timeline can't test.</summary>
[Trait("Duration", "Long")]
public sealed class DrillRecoveryTests
{
    private static readonly (string App, string Bug, DrillScenario Scenario, string Causes)[] Cases =
    [
        ("lock-job", "lock-never-released", DrillScenario.Outage, "unknown"),
        ("keyspace-events", "setting-lost", DrillScenario.EmptyRestart, "unknown"),
        ("stream-group", "stops-acknowledging", DrillScenario.Failover, "pending-entries unknown"),
        ("list-queue", "exits-then-hangs", DrillScenario.Failover, "unhandled-error unknown"),
        ("prefork", "crash-leaves-children", DrillScenario.Outage, "unhandled-error"),

        // This timer usually fires only once in the baseline, so the drill must extend the baseline to watch it.
        ("scheduler", "slow-timer-dies", DrillScenario.Outage, "unknown"),
    ];

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task A_drill_resets_data_and_settings_inspects_queues_and_restarts_apps_that_exit()
    {
        using var files = new TemporaryDirectory();
        await using var application = await RedisTopologies.Testing.TestApplication.StartAsync(builder => Array.ForEach(Cases, one =>
        {
            var cache = builder.AddRedis($"{one.App}-cache").WithPassword(null).AsProcess();
            cache.AsTopology().WithTls(false);
            builder.AddExecutable(one.App, "python3", Path.Combine(AppContext.BaseDirectory, "Recovery"), "main.py", one.App, one.Bug)
                .WithEnvironment("STATE_DIR", Path.Combine(files.Path, one.App)).WithReference(cache, "cache").WaitFor(cache);
        }));

        // The drills mostly wait, so they run at the same time.
        var reports = await Task.WhenAll(Cases.Select(one => application.Topology($"{one.App}-cache").DrillAsync(drill =>
        {
            (drill.Scenarios, drill.ReportDirectory) = ([one.Scenario], files.Path);
            drill.Baseline = drill.OutageDuration = TimeSpan.FromSeconds(6);
            drill.RecoveryTimeout = TimeSpan.FromSeconds(20);
        })));

        Assert.All(reports, (report, index) =>
        {
            Assert.True(
                Cases[index].Causes == string.Join(' ', report.Causes.Select(cause => cause.Id.Split('/')[0]).Order()), $"{report}");
            Assert.EndsWith("1 finding.", report.Summary);
        });
    }
}

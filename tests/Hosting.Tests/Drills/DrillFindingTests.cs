using System.IO.Compression;
using System.Text.Json.Nodes;
using RedisTopologies;
using TestServers;

namespace Hosting.Tests.Drills;

[Trait("Duration", "Long")]
public sealed class DrillFindingTests
{
    [Fact]
    public async Task A_drill_names_the_app_that_fails_passes_the_fixed_one_and_keeps_the_data()
    {
        using var data = new TemporaryDirectory();
        await using var application = await DrilledApplication.StartAsync(cache =>
        {
            // An included file would also point the drill's own servers to the user's data.
            File.WriteAllText(Path.Combine(data.Path, "shared.conf"), $"dir {data.Path}\nappendonly yes\n");
            cache.AsProcess().AsTopology().WithDataDirectory(data.Path).WithRedisConfiguration("include", $"{data.Path}/shared.conf");
            cache.AddOrders("plain", "consumer");
            cache.AddOrders("fixed", "consumer", "subscriber", "fixed");
        });
        await application.Cache.Nodes[0].AskAsync("SET", "customer:ann@example.com", "secret-value");
        application.SaveAnswer(""" "discardChanges": true """);

        var report = await application.DrillAsync(
            [DrillScenario.DemotedPrimary, DrillScenario.EmptyRestart],
            options => options.AddRequest("plain", "/orders?key=secret-value").Accept("plain", DrillScenario.EmptyRestart)
                .RecoveryTimeout = TimeSpan.FromSeconds(15));

        report.AssertResults("plain demoted-primary Failed stays-on-replica", "plain empty-restart Failed missing-group");
        Assert.Equal("empty-restart", Assert.Single(report.Results, result => result.IsAccepted).Scenario);
        var failure = Assert.Throws<FaultCheckException>(report.AssertPassed);
        Assert.Equal(FaultCheckFailure.AssertionFailed, failure.Reason);
        Message.Names(
            failure.Message, "1 finding", "StackExchange.Redis 3.", "GET /orders returns 500", "QUIT", "customer:*", report.Path!);

        var paths = Directory.GetFiles(application.Reports.Path).Order().ToArray();
        Assert.Equal(report.Causes, ReplayTests.Replay(paths[^1]).Causes);
        using var timeline = new StreamReader(new GZipStream(File.OpenRead(paths[^1]), CompressionMode.Decompress));
        string[] files = [.. paths[..^1].Select(File.ReadAllText), await timeline.ReadToEndAsync()];
        Assert.Equal((5, "failed"), (files.Length, (string?)JsonNode.Parse(files[1])!["outcome"]));
        Assert.All(files, file => Assert.DoesNotMatch($"secret-value|ann@|{TestApplication.Password}", file));

        // Wait until the restarted app has connected, because it exits if Redis is down at startup.
        await application.AssertRestoredAsync("plain");
        await application.Cache.Nodes[0].KillAsync();
        await application.Cache.RecoverAsync();
        Assert.Equal("secret-value", (await application.Cache.Nodes[0].AskAsync("GET", "customer:ann@example.com")).AsString());
        await application.AssertRestoredAsync("plain");
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task Publishing_to_a_demoted_primary_is_a_finding_that_both_fixes_remove()
    {
        await using var application = await DrilledApplication.StartAsync(cache =>
        {
            cache.AsProcess().AddOrders("plain", "subscriber");
            cache.AddOrders("fixed", "subscriber", "fixed");
            cache.AddOrders("resilient", "subscriber", "resilient");
        });

        var report = await application.DrillAsync(
            [DrillScenario.DemotedPrimary], options => options.RecoveryTimeout = TimeSpan.FromSeconds(20));

        report.AssertResults("plain demoted-primary Failed stays-on-replica");
        Message.Names($"{report}", "keeps publishing to a replica", "QuitOnReadOnlyAsync");
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task A_replica_that_exits_without_Redis_is_reported()
    {
        await using var application = await DrilledApplication.StartAsync(cache =>
        {
            var api = cache.AsProcess().AddOrders("plain", "subscriber").WithReplicas(2);
            cache.AddOrders("fixed", "subscriber", "fixed").WaitFor(api);
        });

        var report = await application.DrillAsync([DrillScenario.DownAtStartup, DrillScenario.Failover]);

        report.AssertResults("plain down-at-startup Exited exits-at-startup");
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task An_app_that_becomes_unreachable_when_it_restarts_is_not_blamed()
    {
        var starts = 0;
        await using var application = await DrilledApplication.StartAsync(cache => cache.AsProcess().AddOrders("api", "subscriber", "fixed")
            .WithArgs(context => context.Args.Add(++starts > 2 ? "unreachable" : "reachable")));

        var report = await application.DrillAsync(
            [DrillScenario.DownAtStartup], options => options.AddRequest("api", "/orders").RecoveryTimeout = TimeSpan.FromSeconds(15));

        report.AssertResults("api down-at-startup Inconclusive");
        Message.Names(report.Summary, "doesn't respond", "restart the AppHost");
    }

    [Theory]
    [InlineData("late")]
    [InlineData("very-late")]
    [Trait("Tier", "Nightly")]
    public async Task A_subscription_that_starts_during_or_after_the_baseline_is_watched(string start)
    {
        await using var application = await DrilledApplication.StartAsync(
            cache => cache.AsProcess().AddOrders("worker", start, "subscriber", "fixed"));

        var report = await application.DrillAsync([DrillScenario.Failover], options => options.Baseline = TimeSpan.FromSeconds(12));

        report.AssertResults();
        Assert.Contains("the subscription to worker:news", report.Resources[0].Watched);
    }

    [Theory]
    [InlineData("fragile", "worker outage Failed unknown")]
    [InlineData("warmup")]
    [Trait("Tier", "Nightly")]
    public async Task Work_that_stops_is_a_finding_only_if_the_fault_stopped_it(string work, params string[] expected)
    {
        await using var application = await DrilledApplication.StartAsync(
            cache => cache.AsProcess().AddOrders("worker", work, "subscriber", "fixed"));

        var report = await application.DrillAsync([DrillScenario.Outage], options => options.RecoveryTimeout = TimeSpan.FromSeconds(20));

        report.AssertResults(expected);
        var (watched, unwatched) = (report.Resources[0].Watched, report.Resources[0].Unwatched);
        Assert.True(watched.Contains("INCR on worker:beats") || unwatched.Contains("HSET on worker:catalog"), $"{report}");
    }
}

using RedisTopologies;
using RedisTopologies.Hosting.Drills.Timeline;
using static Hosting.Tests.Drills.Behavior;

namespace Hosting.Tests.Drills;

public sealed class CheckTests
{
    private static readonly Dictionary<string, Func<double, Behavior>> Apps = new(StringComparer.Ordinal)
    {
        ["stops"] = _ => new() { Writes = 0 },
        ["stops again"] = time => new() { Writes = time is > 0 and <= 2.5 ? 4 : 0 },
        ["halves"] = _ => new() { Writes = 2 },
        ["doubles"] = time => new() { Writes = time > 0 ? 8 : 0 },
        ["loses a subscription"] = _ => new() { Subscriptions = 1 },
        ["adds a subscription"] = _ => new() { Subscriptions = 3 },
        ["changes the database"] = _ => new() { Writes = 3, Other = (Write with { Database = 3 }, 1) },
        ["changes the keys"] = _ => new() { Writes = 0, Other = (Write with { Pattern = "*" }, 4) },
        ["only counts errors"] = _ => new() { Writes = 0, Other = (new(SignalKind.Write, "INCR", "errors"), 4) },
        ["stays on a replica"] = time => new() { Writes = 0, Error = time < 0 ? "READONLY" : null, State = Has(new(1, OnReplica: 1)) },
        ["publishes to a replica"] = time => new() { State = Has(new(1, OnReplica: 1, ReplicaPublishes: time % 4 == 0 ? 1 : 0)) },
        ["rarely publishes to a replica"] = time =>
            new() { State = Has(new(1, OnReplica: 1, ReplicaPublishes: time % 10 == 1 ? 1 : 0)) },
        ["stops publishing to a replica"] = time => new() { State = Has(new(1, OnReplica: 1, ReplicaPublishes: time < 9 ? 1 : 0)) },
        ["is always rate limited"] = time => new() { Status = time > 2 ? "429" : "200" },
        ["stays silent"] = _ => new() { Writes = 0, State = Has(new(1, Silent: 1)) },
        ["keeps connecting"] = _ => new() { State = Has(new(1, Opened: 2)) },
        ["misses a script"] = time => new() { Error = time % 2 == 0 ? "NOSCRIPT" : null },
        ["fails"] = _ => new() { Status = "500" },
        ["sometimes fails"] = time => new() { Status = time % 4 is >= 0 and < 1 ? "500" : "200" },
        ["rarely fails"] = time => new() { Status = time % 9 is >= 5 and < 6 ? "500" : "200" },
        ["redirects"] = _ => new() { Status = "302" },
        ["hangs"] = _ => new() { Latency = 25 },
        ["is slower"] = _ => new() { Latency = 0.8 },
        ["is unhealthy"] = _ => new() { State = new(0) { IsUnhealthy = true } },
        ["catches up"] = time => new() { Writes = time <= 0 ? 0 : time <= 5 ? 8 : 4 },
        ["changes the command"] = _ => new() { Writes = 0, Other = (Write with { Command = "script 0a1b2c" }, 4) },
        ["keeps idle connections"] = time => new() { Error = time < 0 ? "READONLY" : null, State = Has(new(9, Silent: 1, OnReplica: 1)) },
    };

    [Theory]
    [InlineData("stops", "unknown", "SET on order:* has stopped")]
    [InlineData("stops again", "unknown", "resumed for 2 s")]
    [InlineData("halves", "reduced-work", "4 per second, against 8")]
    [InlineData("doubles", "multiplied-work", "16 per second, against 8")]
    [InlineData("loses a subscription", "lost-subscription", "1 of 2")]
    [InlineData("adds a subscription", "duplicated-subscription", "3 subscriptions")]
    [InlineData("changes the database", "wrong-database", "database 3")]
    [InlineData("changes the keys", "wrong-keys", "SET on *")]
    [InlineData("only counts errors", "unknown", "has stopped")]
    [InlineData("stays on a replica", "stays-on-replica", "READONLY")]
    [InlineData("rarely publishes to a replica", "stays-on-replica", "keeps publishing")]
    [InlineData("publishes to a replica", "stays-on-replica", "keeps publishing")]
    [InlineData("is always rate limited", "unknown", "returns 429")]
    [InlineData("stays silent", "ignores-silence", "silent")]
    [InlineData("keeps connecting", "keeps-connecting", "4 per second")]
    [InlineData("misses a script", "missing-script", "NOSCRIPT")]
    [InlineData("fails", "unknown", "returns 500")]
    [InlineData("sometimes fails", "unknown", "returns 500")]
    [InlineData("redirects", "unknown", "returns 302")]
    [InlineData("hangs", "unknown", "hangs")]
    [InlineData("is slower", "stays-slow", "800 ms")]
    [InlineData("is unhealthy", "unknown", "health check")]
    public void A_lasting_difference_is_a_finding(string app, string cause, string evidence)
    {
        var report = new SimulatedDrill().Confirm(Apps[app]).Report;

        report.AssertResults($"api outage Failed {cause}");
        Message.Names($"{report}", evidence);
    }

    [Fact]
    public void One_failure_in_nine_requests_does_not_pass() =>
        Assert.NotEqual(DrillOutcome.Passed, new SimulatedDrill().Confirm(Apps["rarely fails"]).Report.Outcome);

    [Theory]
    [InlineData("catches up")]
    [InlineData("stops publishing to a replica")]
    [InlineData("changes the command")]
    [InlineData("keeps idle connections")]
    public void A_harmless_difference_passes(string app) => new SimulatedDrill().Trial(Apps[app]).Report.AssertPassed();

    [Fact]
    public void An_ID_that_looks_like_a_word_in_one_start_is_the_same_subscription()
    {
        Behavior masked = new() { Subscriptions = 0, Other = (News with { Pattern = "*" }, 2) };
        Behavior mixed = new() { Subscriptions = 1, Other = (News with { Pattern = "*" }, 1) };

        new SimulatedDrill(_ => masked).Trial(DrillScenario.DownAtStartup, _ => mixed).Report.AssertPassed();
        new SimulatedDrill(_ => mixed).Trial(DrillScenario.DownAtStartup, _ => masked).Report.AssertPassed();
    }

    [Theory]
    [InlineData("down-at-startup", "ChatHub:internal:groups", false, null)]
    [InlineData("down-at-startup", "ChatHub:internal:groups", true, "gives-up-at-startup")]
    [InlineData("down-at-startup", "FusionCache.Backplane", false, "gives-up-at-startup")]
    [InlineData("outage", "ChatHub:internal:groups", false, "lost-subscription")]
    public void Only_an_unused_hub_may_lack_its_subscription_after_a_start(string name, string channel, bool publishes, string? cause)
    {
        var (scenario, publish) = (DrillScenario.Parse(name)[0], new Signal(SignalKind.Write, "PUBLISH", "ChatHub:all"));
        var normal = new Behavior { Channel = News with { Pattern = channel }, Other = (publish, publishes ? 1 : 0) };

        var report = new SimulatedDrill(_ => normal).Trial(scenario, _ => normal with { Subscriptions = 0 }).Control().Report;

        report.AssertResults(cause is null ? [] : [$"api {name} Failed {cause}"]);
        Assert.Equal(cause is null, report.Warnings.Any(warning => warning.Contains("first use", StringComparison.Ordinal)));
    }

    [Fact]
    public void An_app_with_only_an_unused_hub_is_not_covered_at_startup()
    {
        var idle = new Behavior { Writes = 0, Reads = 0, Channel = News with { Pattern = "ChatHub:internal:groups" } };

        var drill = new SimulatedDrill(_ => idle).Trial(DrillScenario.DownAtStartup, _ => idle with { Subscriptions = 0 });

        Assert.True(drill.Result.IsUncovered);
    }

    [Fact]
    public void Only_work_that_recurs_is_watched_and_the_rest_is_named()
    {
        var report = new SimulatedDrill(time => time < 7 ? new() : new() { Writes = 0, Subscriptions = 0, Status = "404" }).Report;

        Assert.Equal([$"{Read}"], report.Resources[0].Watched);
        Assert.Equal([$"{Write}", $"{News}"], report.Resources[0].Unwatched);
        Message.Names(string.Join(' ', report.Warnings), "404", $"{Write}");
    }

    [Fact]
    public void A_write_every_five_seconds_is_watched_whatever_its_phase() => Assert.All(Enumerable.Range(0, 11), phase => Assert.Contains(
        $"{Write}", new SimulatedDrill(time => new() { Writes = (time * 2) % 11 == phase ? 1 : 0 }).Report.Resources[0].Watched));

    [Fact]
    public void The_recovery_time_ends_with_the_last_failure() =>
        Assert.Equal(20, new SimulatedDrill().Trial(time => new() { Status = time <= 21 ? "500" : "200" }).Result.Seconds);

    [Fact]
    public void One_error_in_the_baseline_does_not_excuse_many()
    {
        static Behavior Flaky(double time) => new() { Status = time % 10 == 0 ? "500" : "200" };

        new SimulatedDrill(Flaky).Trial(Flaky).Report.AssertPassed();
        new SimulatedDrill(Flaky).Trial(time => new() { Status = time % 4 == 0 ? "200" : "500" }).Report
            .AssertResults("api outage Failed unknown");
    }

    [Fact]
    public void A_request_that_mostly_fails_in_the_baseline_does_not_pass()
    {
        static Behavior Broken(double time) => new() { Status = time % 3 == 0 ? "200" : "500" };

        new SimulatedDrill(Broken).Trial(Broken).Report.AssertResults("api outage Inconclusive");
    }

    [Theory]
    [InlineData("Backlog", "growing-backlog")]
    [InlineData("PendingAge", "pending-entries")]
    [InlineData("InProgress", "abandoned-jobs")]
    public void A_queue_that_grows_is_a_finding_unless_it_also_grows_without_a_fault(string measure, string cause)
    {
        Behavior At(double level) => new() { State = new(0) { Queues = [new("jobs", Enum.Parse<QueueMeasure>(measure), (long)level)] } };

        new SimulatedDrill(_ => At(0)).Confirm(time => At(time + 5)).Report.AssertResults($"api outage Failed {cause}");
        new SimulatedDrill(At).Trial(time => At(time + 17)).Report.AssertPassed();
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(11, 0)]
    public void Invalidations_that_are_not_repeated_get_a_warning(int firstBatch, int warnings)
    {
        static Behavior Deleting(int keys) => new() { Other = (Write with { Command = "DEL" }, keys) };

        var report = new SimulatedDrill(_ => Deleting(1)).Trial(time => Deleting(time <= 0 ? 0 : time == 0.5 ? firstBatch : 1)).Report;

        Assert.Equal(warnings, report.Warnings.Count(warning => warning.Contains("10 invalidations", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(0.2, 0)]
    [InlineData(1, 0)]
    [InlineData(4, 8)]
    [InlineData(10, 47)]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public void Random_traffic_and_rare_request_failures_raise_no_false_alarm(double meanGap, int maxUnwatched)
    {
        var outcomes = Enumerable.Range(0, 100).Select(seed =>
        {
            var random = new Random(seed);
            Behavior Next(double time) => new()
            {
                Writes = Enumerable.Range(0, 50).Count(_ => random.NextDouble() < 0.01 / meanGap),
                Status = random.NextDouble() < 0.05 ? "503" : "200",
            };

            var drill = new SimulatedDrill(Next).Trial(Next);
            var outcome = (drill.Result.Outcome == DrillOutcome.Passed ? drill : drill.Control().Trial(Next)).Report.Outcome;
            return (Healthy: outcome, Stopped: new SimulatedDrill(Next).Trial(time => Next(time) with { Writes = 0 }));
        }).ToArray();

        Assert.DoesNotContain(DrillOutcome.Failed, outcomes.Select(one => one.Healthy));
        Assert.InRange(outcomes.Count(one => one.Healthy == DrillOutcome.Passed), 98, 100);

        // An app whose writes stop can pass only if they were too sparse for the baseline. If it saw any, a warning names them.
        var missed = outcomes.Select(one => one.Stopped).Where(drill => drill.Report.Outcome == DrillOutcome.Passed).ToArray();
        Assert.InRange(missed.Length, 0, maxUnwatched);
        Assert.All(
            missed.Where(drill => drill.Judge.Timeline.Apps[0].Signals.Contains(Behavior.Write)),
            drill => Message.Names(string.Join('\n', drill.Report.Warnings), $"{Behavior.Write}"));
    }

    [Theory]
    [InlineData(12, false, false, new double[0])]
    [InlineData(12, false, true, new[] { 2.0, 6, 10 })]
    [InlineData(12, true, false, new[] { 2.0 })]
    [InlineData(24, false, false, new[] { 1.0, 2, 3 })]
    [InlineData(24, false, true, new[] { 7.0, 22 })]
    [InlineData(36, false, true, new[] { 11.0, 12, 13, 30 })]
    public void The_baseline_is_extended_while_an_unwatched_write_recurs(int seconds, bool fillsCache, bool isWatched, double[] writes)
    {
        var miss = (Behavior.Read with { Kind = SignalKind.Miss }, fillsCache ? 1 : 0);

        var judge = new SimulatedDrill(time => writes.Contains(time) ? new() { Writes = 1, Other = miss } : new() { Writes = 0 }).Judge;

        var baseline = judge.GetBaseline(judge.Timeline.Apps[0]);
        Assert.Equal((seconds, isWatched), (baseline.First.Duration, baseline.WatchesWrites));
    }

    [Fact]
    public void An_infrequent_write_alone_does_not_make_an_idle_app_pass()
    {
        static Behavior Idle(double time) => new() { Writes = time % 15 == 7 ? 1 : 0, Reads = 0, Subscriptions = 0 };

        Assert.Equal(DrillOutcome.Inconclusive, new SimulatedDrill(Idle).Trial(Idle).Result.Outcome);
    }

    [Fact]
    public void A_warning_names_a_write_that_can_miss_a_fault()
    {
        static Behavior Timer(double time) => new() { Writes = time % 15 == 7 ? 1 : 0 };

        Message.Names(Assert.Single(new SimulatedDrill(Timer).Trial(Timer).Report.Warnings), "infrequent", $"{Behavior.Write}");
    }

    [Fact]
    public void A_control_must_be_long_enough_to_show_that_an_infrequent_write_ends_by_itself()
    {
        var drill = new SimulatedDrill(time => new() { Writes = time is 7 or 22 ? 1 : 0 }).Confirm(_ => new() { Writes = 0 });

        Assert.Equal(DrillOutcome.Inconclusive, drill.Result.Outcome);
        Assert.Equal(DrillOutcome.Passed, drill.Control(seconds: 60).Result.Outcome);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_late_sample_neither_hides_nor_invents_a_session_failure(bool fails)
    {
        var save = new Signal(SignalKind.Write, "HMSET", "*");
        var app = SimulatedDrill.App("api") with { Commands = [new("GET /", "api", save)], Keys = [new("*", "*", RedisLibrary.Session)] };
        Behavior Saving(double time) => new() { Other = (save, fails && time < 0 ? 0 : 1) };
        var drill = new SimulatedDrill(Saving, app).Trial(Saving);

        // Two seconds pass without a sample, either in the baseline or in the fault.
        var stall = fails ? 3 : 13;
        app.Samples.RemoveAll(sample => sample.Time > stall && sample.Time < stall + 2);

        Assert.Equal(fails, drill.Report.Harms.Any(harm => harm.Contains("session commands failed", StringComparison.Ordinal)));
    }

    private static AppSample Has(ConnectionCounts connections) => new(0) { Connections = connections };
}

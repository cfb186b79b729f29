using RedisTopologies;
using RedisTopologies.Hosting.Drills.Baselines;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Timeline;

namespace Hosting.Tests.Drills;

public sealed class CoverageTests
{
    private static readonly Behavior Reader = new() { Writes = 0 };

    [Theory]
    [InlineData(false, DrillOutcome.Inconclusive)]
    [InlineData(true, DrillOutcome.Passed)]
    public void An_app_that_only_reads_withholds_the_verdict_unless_the_drill_is_standalone(bool isStandalone, DrillOutcome expected)
    {
        var drill = new SimulatedDrill(_ => Reader) { Options = { IsStandalone = isStandalone } };

        var report = drill.Trial(_ => Reader).Trial(DrillScenario.FullMemory, _ => Reader).Report;

        Assert.Equal((expected, DrillOutcome.Inconclusive, true), (report.Outcome, drill.Result.Outcome, drill.Result.IsUncovered));
        Assert.Equal(isStandalone, report.Summary.Contains("passed 1 scenario. Not covered: 1 of 2"));
    }

    [Fact]
    public void A_gap_hides_neither_a_finding_nor_a_broken_request()
    {
        var failing = Reader with { Status = "500" };
        var broken = Create(failing).Trial(_ => failing).Trial(DrillScenario.FullMemory, _ => failing);

        Assert.Equal(DrillOutcome.Inconclusive, broken.Report.Outcome);
        Assert.Equal(DrillOutcome.Inconclusive, Create(Reader).Trial(DrillScenario.FullMemory, _ => Reader).Report.Outcome);
        Assert.Equal(DrillOutcome.Failed, Create(Reader).Trial(DrillScenario.FullMemory, _ => failing).Report.Outcome);
    }

    [Fact]
    public void A_request_is_judged_even_if_the_drill_sent_none_in_part_of_the_baseline()
    {
        var drill = new SimulatedDrill();
        drill.Judge.Timeline.Apps[0].Requests["GET /"].RemoveAll(result => result.Start < 4);

        Assert.Equal(DrillOutcome.Failed, drill.Trial(_ => new() { Status = "500" }).Report.Outcome);
    }

    [Fact]
    public void A_drill_does_not_pass_if_none_of_its_requests_is_judged()
    {
        var report = new SimulatedDrill(_ => new() { Status = "500" }).Trial(_ => new() { Status = "500" }).Report;

        Assert.Equal(DrillOutcome.Inconclusive, report.Outcome);
        Message.Names($"{report}", "Not judged: 1 request", "None of the drill's requests");
    }

    [Theory]
    [InlineData(6, "503", 0.01, true)]
    [InlineData(4, "200", 5, true)]
    [InlineData(12, "200", 20, true)]
    [InlineData(12, "503", 0.01, false)]
    [InlineData(0, "200", 0.01, false)]
    public void Only_a_request_that_may_be_warming_up_needs_another_baseline(int until, string status, double latency, bool expected)
    {
        var judge = new SimulatedDrill(time => time <= until ? new() { Status = status, Latency = latency } : new()).Judge;

        Assert.Equal(expected, judge.GetBaseline(judge.Timeline.Apps[0]).IsDisturbed);
    }

    [Fact]
    public void An_app_that_subscribes_or_starts_working_late_needs_another_baseline()
    {
        var (worker, idle) = (new Behavior { Subscriptions = 0 }, new Behavior { Subscriptions = 0, Writes = 0, Reads = 0 });
        static bool HasLateStart(Behavior first, Behavior then)
        {
            var judge = new SimulatedDrill(time => time <= 6 ? first : then).Judge;
            return judge.GetBaseline(judge.Timeline.Apps[0]).HasLateStart;
        }

        Assert.True(HasLateStart(worker, new()));
        Assert.True(HasLateStart(new() { Subscriptions = 1 }, new() { Subscriptions = 2 }));
        Assert.True(HasLateStart(idle, worker));
        Assert.False(HasLateStart(new(), new()));
        Assert.False(HasLateStart(new(), idle));
    }

    [Theory]
    [InlineData("config", true)]
    [InlineData("another-id:*", false)]
    public void A_startup_command_does_not_show_that_work_has_resumed(string pattern, bool isMissing)
    {
        static Behavior Set(string key) => new() { Writes = 0, Reads = 0, Other = (Behavior.Write with { Pattern = key }, 1) };
        var drill = new SimulatedDrill(time => Set(time < 1 ? "config" : "order:*"))
            .Control(time => time < 1 ? Set(pattern) : Reader with { Reads = 0 });
        var (app, restart) = (drill.Judge.Timeline.Apps[0], drill.Judge.Timeline.Phases[^1].Start);

        var baseline = new Baseline(app, [app.GetPeriod(2, 12)]);

        Assert.Equal(isMissing, baseline.GetMissing(app.GetPeriod(restart, restart + 20)).Contains(Behavior.Write));
    }

    [Theory]
    [InlineData("/login", true)]
    [InlineData("/notes", false)]
    public void A_missing_secret_is_never_a_plain_pass(string path, bool isError)
    {
        using var file = new Requests.PlannedFile();
        var drill = Create(new()).Trial(_ => new());

        file.Plan($"GET /\n###\nPOST {path}\n\n" + "{{secret}}", drill.Options);

        Assert.Equal(isError, drill.Options.MissingSteps.Exists(error => error.Contains("DRILL_VAR_SECRET")));
        Assert.EndsWith("Left out: 1 skipped request.", drill.Report.Summary);
    }

    [Fact]
    public void A_login_form_at_the_end_of_a_file_signs_in_the_earlier_reads_which_stay_independent()
    {
        using var file = new Requests.PlannedFile();

        file.Plan("GET /\n###\nGET /note\n###\nGET /login\n###\n# @form\nPOST /login\n\npassword=x");

        Assert.Equal(["api: GET /", "api: GET /note"], file.Outline);
    }

    [Fact]
    public void A_drill_that_cannot_reach_a_verdict_stops_with_the_next_step()
    {
        static string Advise(Behavior app, CoverageFacts facts, DrillScenario scenario) =>
            Create(app) is var drill && new CoverageAdvice(drill.Judge, facts, drill.Options, [scenario]) is var advice
                ? $"{advice.Obstacle}|{string.Join(' ', advice.Describe())}"
                : string.Empty;
        var subscriber = Reader with { Reads = 0 };
        var read = new RequestReach("api", "GET /", ReachKind.Reads) { Signals = [("api", Behavior.Read)] };
        var cached = new CoverageFacts { IsCopy = true, Requests = [read] };
        var hybrid = cached with { Requests = [read with { Kind = ReachKind.Once }], LocalCaches = new() { ["api"] = "HybridCache" } };
        var login = new CoverageFacts { Requests = [new("api", "GET /", ReachKind.NeedsLogin)] };

        Assert.Equal("|", Advise(new(), cached, DrillScenario.FullMemory));
        Assert.StartsWith("|", Advise(subscriber, new(), DrillScenario.Outage));
        Message.Names(
            Advise(subscriber with { Subscriptions = 0 }, new() { HasSites = true }, DrillScenario.Outage), "nothing", "--discover");
        Message.Names(Advise(Reader, cached, DrillScenario.FullMemory), "only writes", "Next step", "--delete-keys \"order:*\"");
        Message.Names(Advise(subscriber, hybrid, DrillScenario.Outage), "subscriptions", "--no-local-cache --delete-keys \"order:*\"");
        Message.Names(Advise(new() { Status = "302" }, login, DrillScenario.Outage), "none of its requests", "signs in");
        Message.Names(Advise(new() { Status = RequestResult.Stale }, cached, DrillScenario.Outage), "a journey fails", "Invalidate");
        Assert.DoesNotContain("--delete-keys", Advise(Reader, cached with { IsCopy = false }, DrillScenario.FullMemory));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(false, false)]
    public void Subscriptions_behind_a_login_are_drilled_only_if_discovery_is_disabled(bool? discover, bool stops)
    {
        var drill = new SimulatedDrill(_ => Reader with { Reads = 0 }) { Options = { Discover = discover } };
        var login = new CoverageFacts { Requests = [new("api", "GET /account", ReachKind.NeedsLogin)] };

        Assert.Equal(stops, new CoverageAdvice(drill.Judge, login, drill.Options, [DrillScenario.Outage]).Obstacle is not null);
    }

    [Theory]
    [InlineData("1 1 1", "0 0 0", false, "Writes")]
    [InlineData("0 0 0", "1 1 1", false, "Writes")]
    [InlineData("1 0 0", "0 0 0", false, "Once")]
    [InlineData("3 2 3", "2 3 2", true, "None")]
    [InlineData("4 4 5", "2 3 2", true, "Writes")]
    public void Background_traffic_is_not_attributed_to_a_request(string busy, string idle, bool isBackground, string expected)
    {
        static Dictionary<(string, Signal), long> Count(string text) =>
            text == "0" ? [] : new() { [("api", Behavior.Write)] = text[0] - '0' };
        var rounds = busy.Split(' ')
            .Zip(idle.Split(' '), (during, after) => new RequestRound(new(0, 0, "200"), Count(during), Count(after)));

        var reach = Attribution.Classify(new("api", "GET /", default), [.. rounds], Count(isBackground ? "1" : "0").Keys.ToHashSet());

        Assert.Equal(expected, $"{reach.Kind}");
    }

    private static SimulatedDrill Create(Behavior app) => new(_ => app) { Options = { IsStandalone = true } };
}

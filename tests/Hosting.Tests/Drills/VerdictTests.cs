using RedisTopologies;
using RedisTopologies.Hosting.Drills.Judging;
using static Hosting.Tests.Drills.Samples;

namespace Hosting.Tests.Drills;

public sealed class VerdictTests
{
    private static readonly Assessment Stopped = Watch(Normal, time => Working(time).Doing(Read));
    private static readonly Assessment Failing = Watch(Normal, time => Working(time).Answering("500"));
    private static readonly Assessment OnReplica = Watch(Normal, time => Working(time).Doing(Read).Rejected("READONLY"));
    private static readonly Assessment Recovered = Watch(Normal, Working);

    [Fact]
    public void An_app_with_nothing_to_watch_is_inconclusive_although_its_requests_succeed()
    {
        var baseline = Learn(time => Idle(time).Answering("200"));
        var app = new JudgedApp("api", baseline, Watch(baseline, time => Idle(time).Answering("200")));
        var front = app with { Name = "web", UsesRedis = false };

        Assert.Equal([DrillOutcome.Inconclusive, DrillOutcome.Inconclusive], GetOutcomes(app, front));
        Assert.Equal([DrillOutcome.Passed, DrillOutcome.Passed], GetOutcomes(new("api", Normal, Recovered), front));
    }

    [Fact]
    public void A_scenario_that_affects_writes_needs_a_recurring_one()
    {
        JudgedApp[] apps = [new("api", Learn(time => Idle(time).Doing(Read)), Recovered)];

        Assert.Equal(DrillOutcome.Inconclusive, new Verdicts(DrillScenario.DemotedPrimary, default, apps).Get("api").Result.Outcome);
        Assert.Equal([DrillOutcome.Passed], GetOutcomes(apps));
    }

    [Fact]
    public void An_app_is_not_blamed_for_the_failure_of_its_source() => Assert.Equal(
        [DrillOutcome.Failed, DrillOutcome.Inconclusive, DrillOutcome.Inconclusive, DrillOutcome.Failed],
        GetOutcomes(
            new("api", Normal, OnReplica),
            new("worker", Normal, Stopped),
            new("web", Normal, Failing) { Dependencies = ["api"] },
            new("unrelated", Normal, Failing)));

    [Fact]
    public void Stopped_work_is_a_finding_only_if_it_is_steady_without_a_fault_and_stops_again()
    {
        var verdicts = Create(new JudgedApp("api", Normal, Stopped));
        var withoutWrites = Learn(time => Working(time).Doing(Read));

        Assert.True(verdicts.NeedsConfirmation("api"));
        Assert.Equal((true, false), (verdicts.IsSteady("api", Normal), verdicts.IsSteady("api", withoutWrites)));
        Assert.Equal(DrillOutcome.Passed, verdicts.GetIrregular("api", withoutWrites).Result.Outcome);
        Assert.Equal(DrillOutcome.Inconclusive, verdicts.GetIrregular("api", Learn(Idle)).Result.Outcome);
        Assert.Equal(DrillOutcome.Failed, verdicts.GetRepeated("api", Stopped).Result.Outcome);
        Assert.Equal(DrillOutcome.Inconclusive, verdicts.GetRepeated("api", Recovered).Result.Outcome);
    }

    [Theory]
    [InlineData("times out", true)]
    [InlineData("500", false)]
    public void An_app_that_does_not_respond_after_its_restart_needs_confirmation(string status, bool expected)
    {
        JudgedApp[] apps = [new("api", Normal, Watch(Normal, time => Working(time).Answering(status)))];

        Assert.Equal(expected, new Verdicts(DrillScenario.DownAtStartup, default, apps).NeedsConfirmation("api"));
        Assert.False(Create(apps).NeedsConfirmation("api"));
    }

    [Theory]
    [InlineData("READONLY", "StackExchange.Redis", "3.4.35", "QUIT")]
    [InlineData("READONLY", "ioredis", "6.1.0", "reconnectOnError")]
    [InlineData("NOSCRIPT", "StackExchange.Redis", "2.5.61", "Upgrade")]
    [InlineData("NOSCRIPT", "StackExchange.Redis", "2.6.70", "NOSCRIPT")]
    [InlineData("NOGROUP", "redis-py", "7.0.0", "NOGROUP")]
    public void The_fix_depends_on_the_behavior_and_the_client(string error, string client, string version, string term)
    {
        var app = new JudgedApp("api", Normal, Watch(Normal, time => Working(time).Rejected(error))) { Clients = [new(client, version)] };

        var cause = Create(app).Get("api").Cause!;

        Message.Names($"{cause.Advice} {cause.Code}", term);
    }

    private static Verdicts Create(params JudgedApp[] apps) => new(DrillScenario.Outage, TimeSpan.FromSeconds(40), apps);

    private static IEnumerable<DrillOutcome> GetOutcomes(params JudgedApp[] apps) =>
        apps.Select(app => Create(apps).Get(app.Name).Result.Outcome);
}

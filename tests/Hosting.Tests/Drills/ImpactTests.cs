using System.Text.Json;
using RedisTopologies;
using RedisTopologies.Hosting.Drills;
using RedisTopologies.Hosting.Drills.Timeline;

namespace Hosting.Tests.Drills;

public sealed class ImpactTests
{
    private readonly SimulatedDrill _drill = new SimulatedDrill()
        .Trial(time => new() { Status = time is -4 or -3 ? "500" : "200", Latency = time == -2 ? 1.5 : 0.01 });

    [Fact]
    public void A_step_that_is_held_up_past_the_fault_is_affected_and_does_not_meet_a_budget()
    {
        var drill = new SimulatedDrill { FaultTime = 15 }.Trial(time => time < -1 ? new() { Wait = 1 - time } : new());
        Assert.Equal(["GET /: earlier steps held up 13 of 15 requests until the fault had ended."], drill.Result.Impact!.Summary);

        drill.Options.MaxErrors = 0;
        Assert.Equal(DrillOutcome.Inconclusive, drill.Result.Outcome);
    }

    [Theory]
    [InlineData(RequestResult.SignedOut, 1, "was signed out", null)]
    [InlineData(RequestResult.Stale, -2, "saw stale data", null)]
    [InlineData(RequestResult.Stale, 1, "saw stale data", "stale-data")]
    public void A_journey_has_a_finding_if_one_read_is_stale_after_the_fault(string status, double at, string impact, string? cause)
    {
        var result = new SimulatedDrill().Trial(time => time == at ? new() { Status = status } : new()).Result;

        Assert.Equal((cause is null ? DrillOutcome.Passed : DrillOutcome.Failed, cause), (result.Outcome, result.Cause));
        Assert.Contains(impact, result.Impact!.Summary[0]);
    }

    [Fact]
    public void A_step_that_is_never_sent_is_neither_counted_nor_within_its_budget()
    {
        var drill = new SimulatedDrill().Trial(time => time < 0 ? new() { Status = $"{RequestResult.Skipped}POST / fails" } : new());
        var impact = drill.Result.Impact!;

        Assert.Equal((1, 0), (impact.Requests[0].Sent, impact.Requests[0].Failed));
        Assert.DoesNotContain(impact.Requests[0].Points, point => point.IsFailed);
        Assert.Equal(["GET /: earlier steps kept 4 requests from being sent."], impact.Summary);

        drill.Options.MaxErrors = 0;
        Assert.Equal(DrillOutcome.Inconclusive, drill.Result.Outcome);
    }

    [Theory]
    [InlineData("429", -1, 30)]
    [InlineData("429", 3, 20)]
    [InlineData($"{RequestResult.Skipped}POST / {RequestResult.RateLimited}", -1, 30)]
    public void The_rate_limit_of_an_app_is_left_out_with_a_warning(string status, double from, double until)
    {
        var drill = new SimulatedDrill().Trial(time => time >= from && time <= until ? new() { Status = status } : new());

        drill.Report.AssertPassed();
        Assert.False(drill.Result.Impact!.IsAffected);
        Message.Names(Assert.Single(drill.Report.Warnings), "GET /", "429", "left out");

        // The fault might have caused the rejections, so the drill can't tell whether the budget was met.
        drill.Options.MaxErrors = 0;
        Assert.Equal(from < 0 ? DrillOutcome.Inconclusive : DrillOutcome.Passed, drill.Result.Outcome);
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 20)]
    public void A_budget_is_not_met_if_a_rate_limit_kept_the_requests_from_the_fault(bool beginsEarlier, double until)
    {
        var drill = new SimulatedDrill(time => new() { Status = beginsEarlier && time > 10 ? "429" : "200" })
            .Trial(time => new() { Status = time < until ? "429" : "200" });
        drill.Options.MaxErrors = 0;

        drill.Report.AssertResults("api outage Inconclusive");
        Message.Names(drill.Result.Impact!.Summary[0], "leave out 5 requests", "429");
    }

    [Theory]
    [InlineData(-5, 0.01, 4)]
    [InlineData(-2, 1, 2)]
    public void A_limiter_that_rejects_requests_because_of_the_fault_is_an_impact(double from, double latency, int failed)
    {
        var drill = new SimulatedDrill().Trial(time => time >= from && time < 0 ? new() { Status = "429", Latency = latency } : new());

        Assert.Equal(failed, drill.Result.Impact!.Requests[0].Failed);
        Assert.Empty(drill.Report.Warnings);
    }

    [Theory]
    [InlineData("down-at-startup", 3, -10, false)]
    [InlineData("down-at-startup", 1, -10, true)]
    [InlineData("down-at-startup", 3, 0, true)]
    [InlineData("outage", 3, -10, true)]
    public void A_warm_up_is_no_impact_if_it_is_as_slow_as_usual_and_ends_without_Redis(string name, double usual, double end, bool counts)
    {
        var drill = new SimulatedDrill { FaultTime = 17 }.Restart(time => new() { Latency = time < 3 ? usual : 0.01 })
            .Trial(DrillScenario.Parse(name)[0], time => new() { Latency = time <= end ? 4 : 0.01 });
        drill.Options.MaxLatency = TimeSpan.FromSeconds(1);

        drill.Report.AssertResults(counts ? [$"api {name} Failed over-budget"] : []);
        Assert.Equal(counts, drill.Result.Impact!.IsAffected);
    }

    [Fact]
    public void Impact_is_reported_but_does_not_fail_a_drill_without_a_budget()
    {
        _drill.Report.AssertPassed();
        Message.Names($"{_drill.Report}", "Users saw 2 failed requests", "GET /: 2 of 5 requests failed", "1.5 s", "10 ms");
        Assert.Equal([0.75, 1.75], _drill.Result.Impact!.Requests[0].Points.Where(point => point.IsFailed).Select(point => point.Seconds));
    }

    [Fact]
    public void A_result_can_be_read_back_from_JSON() =>
        Assert.Equivalent(_drill.Result, JsonSerializer.Deserialize<DrillResult>(JsonSerializer.Serialize(_drill.Result)));

    [Fact]
    public void A_finding_says_if_requests_were_not_affected() =>
        Message.Names($"{new SimulatedDrill().Confirm(_ => new() { Writes = 0 }).Report}", "weren't affected");

    [Theory]
    [InlineData(-4, false)]
    [InlineData(0, true)]
    public void Only_the_normal_downtime_of_a_restart_is_excluded(double lastFailure, bool isAffected) => Assert.Equal(
        isAffected,
        new SimulatedDrill().Trial(DrillScenario.DownAtStartup, time => new() { Status = time <= lastFailure ? "500" : "200" })
            .Result.Impact!.IsAffected);

    [Theory]
    [InlineData("40%", "1.5s", true)]
    [InlineData("39.5 %", null, false)]
    [InlineData("0", null, false)]
    [InlineData(null, "1499MS", false)]
    public void A_budget_fails_the_drill_if_it_is_exceeded(string? errors, string? latency, bool passes)
    {
        new DrillArguments(MaxErrors: errors, MaxLatency: latency).ApplyTo(_drill.Options);

        _drill.Report.AssertResults(passes ? [] : ["api outage Failed over-budget"]);
        Assert.DoesNotContain("--max-errors", $"{_drill.Report}");
    }

    [Fact]
    public void The_budget_of_a_request_overrides_only_the_limits_that_it_sets()
    {
        _drill.Options.SetBudget("api", "/?page=2", maxErrors: 0.5).MaxErrors = 0;
        _drill.Report.AssertPassed();

        _drill.Options.MaxLatency = TimeSpan.FromSeconds(1);
        _drill.Report.AssertResults("api outage Failed over-budget");
    }

    [Fact]
    public void A_request_that_never_succeeds_does_not_meet_its_budget()
    {
        var drill = new SimulatedDrill(_ => new() { Status = "404" }).Trial(_ => new() { Status = "404" });
        drill.Options.MaxErrors = 0.01;

        drill.Report.AssertResults("api outage Inconclusive");
    }

    [Theory]
    [InlineData("1", null, null, "max-errors")]
    [InlineData("101%", null, null, "max-errors")]
    [InlineData("NaN%", null, null, "max-errors")]
    [InlineData(null, "1,5s", null, "max-latency")]
    [InlineData(null, "1m", null, "max-latency")]
    [InlineData(null, null, "40", "outage")]
    [InlineData(null, null, "99999999999999999999m", "outage")]
    public void An_invalid_limit_is_rejected(string? errors, string? latency, string? outage, string name)
    {
        var arguments = new DrillArguments(MaxErrors: errors, MaxLatency: latency, Outage: outage);

        Message.Names(Assert.Throws<DistributedApplicationException>(() => arguments.ApplyTo(new DrillOptions())).Message, name);
    }
}

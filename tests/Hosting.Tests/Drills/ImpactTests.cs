using System.Text.Json;
using RedisTopologies;
using RedisTopologies.Hosting.Drills;
using RedisTopologies.Hosting.Drills.Timeline;

namespace Hosting.Tests.Drills;

public sealed class ImpactTests
{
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

    private readonly SimulatedDrill _drill = new SimulatedDrill()
        .Trial(time => new() { Status = time is -4 or -3 ? "500" : "200", Latency = time == -2 ? 1.5 : 0.01 });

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

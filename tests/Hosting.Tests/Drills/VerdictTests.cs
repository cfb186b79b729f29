using RedisTopologies;
using RedisTopologies.Hosting.Drills;
using static Hosting.Tests.Drills.SimulatedDrill;

namespace Hosting.Tests.Drills;

public sealed class VerdictTests
{
    private static readonly Func<double, Behavior> Works = _ => new();
    private static readonly Func<double, Behavior> Stops = _ => new() { Writes = 0 };
    private static readonly Func<double, Behavior> Fails = _ => new() { Status = "500" };
    private static readonly Func<double, Behavior> Finishes = time => new() { Writes = time < 15 ? 4 : 0 };

    [Fact]
    public void An_app_with_nothing_to_watch_is_inconclusive_although_its_requests_succeed()
    {
        static Behavior Idle(double time) => new() { Writes = 0, Reads = 0, Subscriptions = 0 };

        new SimulatedDrill(Idle, App("api"), App("web") with { UsesRedis = false }).Trial(Idle, Idle).Report
            .AssertResults("api outage Inconclusive", "web outage Inconclusive");
    }

    [Fact]
    public void A_scenario_that_affects_writes_needs_a_recurring_one() => new SimulatedDrill(Stops)
        .Trial(DrillScenario.DemotedPrimary, Stops).Trial(Stops).Report.AssertResults("api demoted-primary Inconclusive");

    [Fact]
    public void An_app_is_not_blamed_for_the_failure_of_its_source() =>
        new SimulatedDrill(Works, App("api"), App("worker"), App("web") with { Dependencies = ["api"] }, App("other"))
            .Trial(_ => new() { Writes = 0, Error = "READONLY" }, Stops, Fails, Fails).Control().Report.AssertResults(
                "api outage Failed stays-on-replica",
                "worker outage Inconclusive",
                "web outage Inconclusive",
                "other outage Failed unknown");

    [Fact]
    public void An_app_that_stops_while_the_drill_waits_for_another_one_does_not_pass() => Assert.NotEqual(
        DrillOutcome.Passed,
        new SimulatedDrill(Works, App("slow"), App("api")).Trial(time => time < 25 ? Fails(time) : new(), Finishes).Result.Outcome);

    [Fact]
    public void Work_that_ends_by_itself_is_excused_only_on_fresh_data()
    {
        var excused = new SimulatedDrill().Trial(Stops).Control(Finishes).Report;

        excused.AssertPassed();
        Assert.Equal([$"{Behavior.Write}"], excused.Resources[0].Unwatched);
        new SimulatedDrill().Trial(Stops).Control(Finishes, hasFreshData: false).Report.AssertResults("api outage Inconclusive");
    }

    [Fact]
    public void An_app_whose_infrequent_work_starts_only_after_the_fault_does_not_pass()
    {
        var idle = new Behavior { Writes = 0, Reads = 0 };
        Behavior Work(double time) => time > 0 && time % 5 == 2 ? idle with { Writes = 1 } : idle;

        new SimulatedDrill(Work).Control(_ => idle).Trial(Work).Report.AssertResults("api outage Inconclusive");
        new SimulatedDrill(Work).Control().Trial(Work).Report.AssertResults();
    }

    [Fact]
    public void Damage_that_outlasts_a_restart_neither_passes_nor_fails_the_next_scenario() =>
        new SimulatedDrill().Trial(Stops).Control(Stops).Trial(DrillScenario.Failover, Stops).Report
            .AssertResults("api outage Inconclusive", "api failover Inconclusive");

    [Fact]
    public void An_app_that_first_subscribes_after_the_fault_does_not_pass()
    {
        static Behavior Starting(double time) => new() { Subscriptions = time < 2 ? 0 : 2 };
        static SimulatedDrill Restart() => new SimulatedDrill().Control(_ => new() { Subscriptions = 0 });

        Restart().Trial(Starting).Report.AssertResults("api outage Inconclusive");
        Restart().Trial(DrillScenario.DownAtStartup, Starting).Report.AssertResults();
        new SimulatedDrill().Control().Trial(Starting).Report.AssertResults();
    }

    [Theory]
    [InlineData(1, 0.01)]
    [InlineData(4, 1)]
    public void Damage_outside_Redis_does_not_become_the_new_baseline(int writes, double latency)
    {
        Behavior Damaged(double time) => new() { Writes = writes, Latency = latency };

        new SimulatedDrill().Trial(Damaged).Control(Damaged).Report.AssertResults("api outage Inconclusive");
    }

    [Fact]
    public void Accepting_a_lost_subscription_does_not_accept_failing_requests()
    {
        var drill = new SimulatedDrill();
        drill.Options.AcceptCause("api", "lost-subscription");

        Assert.Equal(DrillOutcome.Failed, drill.Confirm(_ => new() { Subscriptions = 0, Status = "500" }).Report.Outcome);
    }

    [Fact]
    public void A_control_run_must_outlast_the_time_at_which_the_work_stopped() =>
        new SimulatedDrill().Trial(Stops).Control(seconds: 15).Report.AssertResults("api outage Inconclusive");

    [Theory]
    [InlineData(0, DrillOutcome.Failed)]
    [InlineData(2, DrillOutcome.Inconclusive)]
    public void A_problem_in_one_of_two_tries_is_reported_as_that(int writes, DrillOutcome expected)
    {
        var report = new SimulatedDrill().Trial(_ => new() { Writes = writes }).Control().Trial(Works).Report;

        Assert.Equal(expected, report.Outcome);
        Message.Names($"{report}", "1 of 2 tries");
    }

    [Fact]
    public void An_exit_in_the_repetition_is_reported_too()
    {
        var drill = new SimulatedDrill().Trial(_ => new() { Subscriptions = 0 }).Control().Trial(time => Exit(time, Works));

        Assert.Equal(["lost-subscription", "unhandled-error"], drill.Result.Findings.Select(finding => finding.Cause));
    }

    [Theory]
    [InlineData("api:exit", false, DrillOutcome.Passed)]
    [InlineData("api:exit", true, DrillOutcome.Failed)]
    [InlineData("api:outage:unhandled-error", false, DrillOutcome.Passed)]
    [InlineData("api:failover:unhandled-error", false, DrillOutcome.Failed)]
    [InlineData("api:all:unknown", true, DrillOutcome.Failed)]
    [InlineData("api:outage", true, DrillOutcome.Passed)]
    public void Accepting_an_exit_does_not_accept_a_hang_after_the_restart(string accepted, bool hangs, DrillOutcome expected)
    {
        var drill = new SimulatedDrill();
        new DrillArguments(Accept: accepted).ApplyTo(drill.Options);

        drill.Confirm(time => Exit(time, hangs ? Stops : Works));

        Assert.Equal((expected, hangs ? DrillOutcome.Failed : DrillOutcome.Exited), (drill.Report.Outcome, drill.Result.Outcome));
    }

    [Theory]
    [InlineData(null, DrillOutcome.Failed, 9)]
    [InlineData("api:outage", DrillOutcome.Passed, 29)]
    public void A_known_problem_gets_a_short_wait_unless_that_could_fail_the_drill(string? accepted, DrillOutcome outcome, int seconds)
    {
        var drill = new SimulatedDrill();
        new DrillArguments(Accept: accepted).ApplyTo(drill.Options);

        drill.Trial(Fails).Control().Trial(DrillScenario.Failover, time => time <= 30 ? Fails(time) : new());

        Assert.Equal((outcome, seconds), (drill.Result.Outcome, drill.Result.Seconds));
    }

    [Fact]
    public void A_slow_recovery_is_not_mistaken_for_an_earlier_problem_with_another_cause() => new SimulatedDrill()
        .Trial(DrillScenario.DemotedPrimary, _ => new() { Status = "500", Error = "READONLY" }).Control()
        .Trial(time => time <= 35 ? Fails(time) : new()).Report.AssertResults("api demoted-primary Failed stays-on-replica");

    private static Behavior Exit(double time, Func<double, Behavior> afterward) => time == -3 ? new() { ExitCode = 1 } : afterward(time);
}

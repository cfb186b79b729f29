using RedisTopologies;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Reports;
using RedisTopologies.Hosting.Drills.Timeline;

namespace Hosting.Tests.Drills;

/// <summary>Describes what an app does in one sample. By default, it reads, writes, subscribes, and answers a request.</summary>
internal sealed record Behavior
{
    public static Signal Write { get; } = new(SignalKind.Write, "SET", "order:*");

    public static Signal Read { get; } = new(SignalKind.Read, "GET", "order:*");

    public static Signal News { get; } = new(SignalKind.Subscription, "subscription", "news");

    public int Writes { get; init; } = 4;

    public int Reads { get; init; } = 4;

    public int Subscriptions { get; init; } = 2;

    public Signal Channel { get; init; } = News;

    public (Signal Signal, int Count)? Other { get; init; }

    public string Status { get; init; } = "200";

    public double Latency { get; init; } = 0.01;

    public double Wait { get; init; }

    public string? Error { get; init; }

    public int? ExitCode { get; init; }

    public AppSample State { get; init; } = new(0);
}

/// <summary>Records a timeline from functions of the time, and waits for recoveries as a drill does.</summary>
internal sealed class SimulatedDrill
{
    private const double BaselineTime = 12;

    private readonly Judge _judge;
    private double _now;

    /// <summary>Records the baseline. The default is one app named <c>api</c>.</summary>
    public SimulatedDrill(Func<double, Behavior>? baseline = null, params AppTimeline[] apps)
    {
        _judge = new(new() { RecoveryTimeout = 40, SettleTime = 6, Apps = apps.Length > 0 ? apps : [App("api")] });
        Normal = baseline ?? (_ => new());
        RecordPhase(new(PhaseKind.Baseline, 0) { HasFreshData = true }, BaselineTime, Normal);
        while (BaselineExtension.IsNeeded(_judge, BaselineTime))
        {
            SampleUntil(_now + BaselineTime, 0, Normal);
            Timeline.Phases[0].End = _now;
        }
    }

    public DrillOptions Options { get; } = new();

    public double FaultTime { get; init; } = 5;

    public Judge Judge => _judge;

    public DrillReport Report => Build(_judge, Options);

    /// <summary>Gets the result of the last scenario for the last app.</summary>
    public DrillResult Result => Report.Results[^1];

    private Func<double, Behavior> Normal { get; }

    private DrillTimeline Timeline => _judge.Timeline;

    public static AppTimeline App(string name) => new(name) { UsesRedis = true, Requests = { ["GET /"] = [] } };

    public static DrillReport Build(Judge judge, DrillOptions options)
    {
        var names = judge.Timeline.Phases.Select(phase => phase.Scenario).OfType<string>().Distinct();
        var builder = new ReportBuilder("cache", [.. names.Select(name => new DrillScenarioInfo(name, name, null))], judge, options);
        return builder.Build(builder.GetVerdicts(isFinal: true));
    }

    /// <summary>Runs a trial, a control, and a repetition in which the app behaves as in the trial.</summary>
    public SimulatedDrill Confirm(Func<double, Behavior> app) => Trial(app).Control().Trial(app);

    public SimulatedDrill Trial(params Func<double, Behavior>[] apps) => Trial(DrillScenario.Outage, apps);

    /// <summary>Runs a trial with one function for each app. The time is negative during the fault.</summary>
    public SimulatedDrill Trial(DrillScenario scenario, params Func<double, Behavior>[] apps)
    {
        var phase = new Phase(PhaseKind.Trial, _now)
        {
            Scenario = scenario.Name,
            Traits = scenario.Definition.Traits,
            FaultEnd = _now + FaultTime,
            Proof = "Simulated.",
        };
        Timeline.Phases.Add(phase);
        for (var watches = Timeline.Apps.Select(app => new RecoveryWatch(_judge, Options, app, phase)).ToList(); phase.End is null;)
        {
            Sample(phase.FaultEnd, apps);
            watches.FindAll(_ => _now > phase.FaultEnd).ForEach(watch => watch.Update(_now));
            phase.End = watches.TrueForAll(watch => watch.IsOver) ? _now : null;
        }

        return this;
    }

    public SimulatedDrill Control(Func<double, Behavior>? app = null, bool hasFreshData = true, double seconds = 40) =>
        RecordPhase(new(PhaseKind.Control, _now) { HasFreshData = hasFreshData }, seconds, app ?? Normal);

    public SimulatedDrill Restart(Func<double, Behavior> app) => RecordPhase(new(PhaseKind.Startup, _now), BaselineTime, app);

    private SimulatedDrill RecordPhase(Phase phase, double seconds, Func<double, Behavior> behavior)
    {
        Timeline.Apps.ToList().ForEach(app => app.Starts.Add(_now));
        SampleUntil(phase.Start + seconds, phase.Start, behavior);
        Timeline.Phases.Add(phase with { End = _now });
        return this;
    }

    private void SampleUntil(double end, double origin, Func<double, Behavior> behavior)
    {
        while (_now < end)
        {
            Sample(origin, [.. Timeline.Apps.Select(_ => behavior)]);
        }
    }

    private void Sample(double origin, Func<double, Behavior>[] behaviors)
    {
        _now += AppSample.Interval;
        foreach (var (app, now) in Timeline.Apps.Zip(behaviors.Select(behavior => behavior(_now - origin))))
        {
            (Signal Signal, int Count)[] counts =
                [(Behavior.Write, now.Writes), (Behavior.Read, now.Reads), (now.Channel, now.Subscriptions), now.Other ?? default];
            counts = Array.FindAll(counts, one => one.Count > 0);
            app.Signals.AddRange([.. counts.Select(one => one.Signal).Except(app.Signals)]);
            app.Samples.Add(now.State with
            {
                Time = _now,
                Counts = [.. counts.Select(one => one.Signal.Kind == SignalKind.Subscription
                    ? new SignalCount(app.Signals.IndexOf(one.Signal), 1, 0, one.Count)
                    : new SignalCount(app.Signals.IndexOf(one.Signal), 1, one.Count, 0))],
                Errors = now.Error is null ? [] : [new(now.Error, $"{Behavior.Write}", 1)],
            });
            app.Requests["GET /"].AddRange(
                double.IsInteger(_now) ? [new RequestResult(_now - 0.25, now.Latency, now.Status) { Wait = now.Wait }] : []);
            if (now.ExitCode is not null)
            {
                app.Exits.Add(new(_now, now.ExitCode));
                app.Starts.Add(_now + 0.1);
            }
        }
    }
}

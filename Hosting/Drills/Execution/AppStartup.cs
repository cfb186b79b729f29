using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Execution;

/// <summary>Starts the stopped apps, and waits until they're ready for a baseline or a fault.</summary>
internal sealed class AppStartup(DrillSession session, Judge judge)
{
    /// <summary>The seconds that the apps have to become healthy and answer requests. The drill continues afterward regardless.</summary>
    private const double StartTimeout = 90;

    /// <summary>The additional seconds for a started app to connect to Redis and begin its work, and for its requests to succeed.</summary>
    private const double WorkTimeout = 30;

    /// <summary>The seconds for which an app must do nothing new, such as loading a script or subscribing, and the longest wait.</summary>
    private static readonly (double Quiet, double Max) WarmUp = (1, 5);

    private double Now => session.Recorder.Now;

    /// <summary>Starts the apps and records the phase.</summary>
    /// <exception cref="InvalidOperationException">An app that responded before is unreachable.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var phase = new Phase(PhaseKind.Startup, session.Clock.Now);
        judge.Timeline.Phases.Add(phase);
        await session.Recorder.RecordDuringAsync(session.Control.StartAsync(skipsWaits: false, cancellationToken)).ConfigureAwait(false);

        Period GetRun(DrilledApp app) => app.Timeline.GetPeriod(phase.Start + AppSample.Interval, Now);
        await WaitAsync(app => app.HasEnded || HasStarted(app, GetRun(app)), StartTimeout, cancellationToken).ConfigureAwait(false);
        await WaitAsync(app => app.HasEnded || IsWorking(app, GetRun(app)), WorkTimeout, cancellationToken).ConfigureAwait(false);
        if (!judge.HasBaseline)
        {
            await ProfileAsync(cancellationToken).ConfigureAwait(false);
        }

        var quiet = Now + WarmUp.Quiet - (AppSample.Interval / 2);
        await WaitAsync(app => Now >= quiet && (judge.HasBaseline || IsWarm(app)), WarmUp.Max, cancellationToken).ConfigureAwait(false);
        phase.End = Now;

        // Aspire's proxy sometimes stops forwarding to a restarted resource until the AppHost restarts.
        if (session.Apps.FirstOrDefault(app => judge.HasBaseline && app is { IsManaged: true, IsRunning: true }
            && GetRequests(app).Any() 
            && !GetRequests(app).SelectMany(GetRun(app).GetRequests).Any(result => result.IsResponse)) is { } lost)
        {
            throw new InvalidOperationException(
                $"{lost.Name} doesn't respond to requests after a restart without a fault. "
                + "If its console log shows no problem, restart the AppHost.");
        }
    }

    private IEnumerable<string> GetRequests(DrilledApp app) =>
        judge.HasBaseline ? judge.GetBaseline(app.Timeline).Requests.Keys : app.Timeline.Requests.Keys;

    private bool HasStarted(DrilledApp app, Period run) => run.Samples is [.., { IsDown: false, IsUnhealthy: false }]
        && (app.Health is null || app.Timeline.HealthChecks.Exists(check => check.IsSuccess))
        && (app.Resource is null || GetRequests(app).All(label => run.GetRequests(label).Any(result => result.IsResponse)));

    private bool IsWorking(DrilledApp app, Period run) => GetRequests(app).All(label => run.GetRequests(label).Any(one => one.IsSuccess))
        && (judge.HasBaseline
            ? !judge.GetBaseline(app.Timeline).GetMissing(run).Any()
            : !app.UsesRedis || app.Traffic.Attempts >= app.Instances.Count);

    private bool IsWarm(DrilledApp app) =>
        app.Timeline.GetPeriod(Now - WarmUp.Quiet, Now).Signals.All(app.Timeline.GetPeriod(0, Now - WarmUp.Quiet).Has);

    private async Task ProfileAsync(CancellationToken cancellationToken)
    {
        var loops = session.Apps.SelectMany(app => app.Requests).ToList();
        loops.ForEach(loop => loop.IsPaused = true);
        static bool IsIdle(DrilledApp app) => app.Timeline.Requests.Values.All(all => all.TrueForAll(one => one.Status is not null));
        await WaitAsync(IsIdle, WarmUp.Max, cancellationToken).ConfigureAwait(false);
        var measuring = RequestProfiler.MeasureAsync(session.Apps, session.Clock, cancellationToken);
        await session.Recorder.RecordDuringAsync(measuring).ConfigureAwait(false);
        (await measuring.ConfigureAwait(false)).ForEach(one => one.App.Timeline.Costs.Add(one.Cost));
        loops.ForEach(loop => loop.IsPaused = false);

        // The first health check met a cold app, so one more provides the baseline latency.
        session.Apps.ToList().ForEach(app => app.ProbeHealthUntil(session.Clock.Now + WarmUp.Quiet));
    }

    private Task WaitAsync(Func<DrilledApp, bool> condition, double timeout, CancellationToken cancellationToken)
    {
        var deadline = session.Clock.Now + timeout;
        return session.Apps.All(condition)
            ? Task.CompletedTask
            : session.RecordUntilAsync(() => Now >= deadline || session.Apps.All(condition), cancellationToken);
    }
}

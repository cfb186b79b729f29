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

    /// <summary>The seconds after which a responding app that hasn't connected, or that rejects a request, probably won't change.</summary>
    private const double PatienceTime = 3;

    /// <summary>The seconds for which an app must do nothing new, such as loading a script or subscribing, and the longest wait.</summary>
    private static readonly (double Quiet, double Max) WarmUp = (1, 5);

    private readonly Phase _phase = new(PhaseKind.Startup, session.Clock.Now);

    private double Now => session.Recorder.Now;

    /// <summary>Starts the apps for the first time, and waits only until they respond.</summary>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        await StartAsync(cancellationToken).ConfigureAwait(false);
        var patience = Now + PatienceTime;
        bool IsAnswered(RequestResult result) =>
            result.IsSuccess || (Now > patience && result is { IsResponse: true, Status: not ['5', ..] });
        await WaitAsync(
            app => app.HasEnded || app.Timeline.Requests.Values.All(all => all.Exists(IsAnswered)), WorkTimeout, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Waits until the apps that <see cref="BeginAsync"/> has started are ready for the baseline.</summary>
    /// <param name="hasDiscovered">Whether a discovery has waited for the apps that have HTTP endpoints.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    public async Task FinishAsync(bool hasDiscovered, CancellationToken cancellationToken)
    {
        var patience = Now + PatienceTime;
        bool Responds(DrilledApp app) => app.Origin is not null && (hasDiscovered || app.Health is not null || app.Requests.Count > 0);
        await WaitAsync(
            app => app.HasEnded || !app.UsesRedis || app.Traffic.Attempts >= app.Instances.Count
                || (Now > patience && app.Instances.Count == 1 && Responds(app)),
            WorkTimeout,
            cancellationToken).ConfigureAwait(false);

        // The first health check met a cold app, so one more provides the baseline latency.
        session.Apps.ToList().ForEach(app => app.ProbeHealthUntil(session.Clock.Now + WarmUp.Quiet));
        await WarmUpAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Starts the apps again, and waits until they do the work that they did in the baseline.</summary>
    /// <exception cref="InvalidOperationException">An app that responded before is unreachable.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await StartAsync(cancellationToken).ConfigureAwait(false);
        var longestGap = judge.Timeline.Apps.SelectMany(app => judge.GetBaseline(app).Work.Values).Max(work => (double?)work.Gap) ?? 0;
        await WaitAsync(app => app.HasEnded || IsWorking(app, GetRun(app)), WorkTimeout + longestGap, cancellationToken)
            .ConfigureAwait(false);
        await WarmUpAsync(cancellationToken).ConfigureAwait(false);

        // Aspire's proxy sometimes stops forwarding to a restarted resource until the AppHost restarts.
        if (session.Apps.FirstOrDefault(app => app is { IsManaged: true, IsRunning: true } && GetRequests(app).Any()
            && !GetRequests(app).SelectMany(GetRun(app).GetRequests).Any(result => result.IsResponse)) is { } lost)
        {
            throw new InvalidOperationException(
                $"{lost.Name} doesn't respond to requests after a restart without a fault. "
                + "If its console log shows no problem, restart the AppHost.");
        }
    }

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        judge.Timeline.Phases.Add(_phase);
        await session.Recorder.RecordDuringAsync(session.Control.StartAsync(skipsWaits: false, cancellationToken)).ConfigureAwait(false);
        await WaitAsync(app => app.HasEnded || HasStarted(app, GetRun(app)), StartTimeout, cancellationToken).ConfigureAwait(false);
    }

    private async Task WarmUpAsync(CancellationToken cancellationToken)
    {
        var quiet = Now + WarmUp.Quiet - (AppSample.Interval / 2);
        bool IsReady(DrilledApp app) => judge.HasBaseline || app.HasEnded || (IsWarm(app) && HasStarted(app, GetRun(app)));
        await WaitAsync(app => Now >= quiet && IsReady(app), WarmUp.Max, cancellationToken).ConfigureAwait(false);
        _phase.End = Now;
    }

    private Period GetRun(DrilledApp app) => app.Timeline.GetPeriod(_phase.Start + AppSample.Interval, Now);

    private IEnumerable<string> GetRequests(DrilledApp app) =>
        judge.HasBaseline ? judge.GetBaseline(app.Timeline).Requests.Keys : app.Timeline.Requests.Keys;

    private bool HasStarted(DrilledApp app, Period run) => run.Samples is [.., { IsDown: false, IsUnhealthy: false }]
        && (app.Health is null || app.Timeline.HealthChecks.Exists(check => check.IsSuccess))
        && (app.Resource is null || GetRequests(app).All(label => run.GetRequests(label).Any(result => result.IsResponse)));

    private bool IsWorking(DrilledApp app, Period run) => GetRequests(app).All(label => run.GetRequests(label).Any(one => one.IsSuccess))
        && !judge.GetBaseline(app.Timeline).GetMissing(run).Any();

    private bool IsWarm(DrilledApp app) =>
        app.Timeline.GetPeriod(Now - WarmUp.Quiet, Now).Signals.All(app.Timeline.GetPeriod(0, Now - WarmUp.Quiet).Has);

    private Task WaitAsync(Func<DrilledApp, bool> condition, double timeout, CancellationToken cancellationToken)
    {
        var deadline = session.Clock.Now + timeout;
        return session.Apps.All(condition)
            ? Task.CompletedTask
            : session.Recorder.RecordUntilAsync(() => Now >= deadline || session.Apps.All(condition), cancellationToken);
    }
}

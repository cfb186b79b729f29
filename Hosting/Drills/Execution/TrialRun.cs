using RedisLib;
using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Scenarios;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Execution;

/// <summary>Runs one trial: it injects a scenario's fault, restarts the apps that exit, and records until each app has a verdict.</summary>
internal sealed class TrialRun(DrillSession session, Judge judge, DrillOptions options, DrillProgress progress)
{
    /// <summary>The seconds between an exit and the restart.</summary>
    private const double RestartDelay = 1;

    /// <summary>The seconds after a fault for which the health checks continue although they pass.</summary>
    private const double HealthTime = 2;

    private double Now => session.Recorder.Now;

    /// <summary>Runs the trial, and returns whether the apps are ready for the next one without a restart.</summary>
    public async Task<bool> RunAsync(Scenario scenario, CancellationToken cancellationToken)
    {
        var context = CreateContext(cancellationToken);
        await using var owned = context.ConfigureAwait(false);
        var preparing = session.Recorder.RecordDuringAsync(scenario.PrepareAsync(context));
        await preparing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var phase = new Phase(PhaseKind.Trial, session.Clock.Now) { Scenario = scenario.Name, Traits = scenario.Traits };
        judge.Timeline.Phases.Add(phase);
        progress.Update();
        try
        {
            await preparing.ConfigureAwait(false);
            var proof = await InjectAsync(scenario, context, phase).ConfigureAwait(false);
            phase.Proof = proof.Holds ? proof.Text : null;
            phase.Error = proof.Holds ? null : $"The fault didn't take effect. Expected: {proof.Text}";
        }
        catch (Exception failure) when (failure is RedisException or DistributedApplicationException)
        {
            phase.Error = $"The fault couldn't be injected: {session.Topology.Controller.ReplaceAddresses(failure.Message).TrimEnd('.')}.";
        }

        session.Servers.ThrowIfStopped();
        if (phase.Proof is not null)
        {
            await WatchAsync(phase, cancellationToken).ConfigureAwait(false);
            phase.MissedBy.AddRange(context.MissedBy);
            phase.LostKeys.AddRange(
                context.KeysAtRisk is { } keys ? await keys.FindLostAsync(cancellationToken).ConfigureAwait(false) : []);
        }

        phase.End = Now;
        progress.Update();
        var failed = session.Apps.Where(app => phase.Proof is not null && judge.GetBaseline(app.Timeline).IsRunning)
            .Select(app => (App: app, Assessment: judge.Assess(app.Timeline, phase))).Where(one => !one.Assessment.HasRecovered).ToList();
        failed.ForEach(one => one.App.IsManaged |= Obstacles.FindForFailure(judge, one.Assessment) is null);
        var mayLackSubscriptions = phase.RestartsApps && judge.Timeline.Apps.Any(app => judge.GetBaseline(app).OnDemand.Any());

        // A worker whose backlog was deleted needs a new copy of the data, or later scenarios couldn't check its work.
        return phase.Proof is not null && failed.Count == 0 && !mayLackSubscriptions
            && !judge.Timeline.Apps.Any(app => EmptiedQueues.IsStarved(judge.Assess(app, phase).Trial));
    }

    private ScenarioContext CreateContext(CancellationToken cancellationToken)
    {
        var gaps = judge.Timeline.Apps
            .Select(app => judge.GetBaseline(app).Work.Where(one => one.Key.IsStored).Min(one => (double?)one.Value.Gap));
        return new(session.Topology, session.Servers, session.Clients, cancellationToken)
        {
            Options = options,
            Control = session.Control,
            ActiveApps = [.. session.Apps.Where(app => app.UsesRedis && judge.GetBaseline(app.Timeline).WatchesRedis)],
            WriteInterval = TimeSpan.FromSeconds((gaps.Max() ?? 0) + AppSample.Interval),
            Warn = progress.Warn,
        };
    }

    private async Task<Proof> InjectAsync(Scenario scenario, ScenarioContext context, Phase phase)
    {
        void SetFault(bool isActive)
        {
            foreach (var app in session.Apps)
            {
                app.Traffic.Entries.HasFault = true;
                app.Requests.ForEach(request => request.AllowRetries(isActive ? scenario.Retries : 0));
                app.ProbeHealthUntil(isActive ? double.MaxValue : session.Clock.Now + HealthTime);
            }
        }

        SetFault(isActive: true);
        try
        {
            // Like a supervisor that backs off, the drill restarts an app only once while the fault lasts.
            var running = scenario.RunAsync(context);
            await session.Recorder.RecordDuringAsync(running, () => Supervise(phase.Start, maxRestarts: 1)).ConfigureAwait(false);
            return await running.ConfigureAwait(false);
        }
        finally
        {
            phase.FaultEnd = session.Clock.Now;
            SetFault(isActive: false);
        }
    }

    private Task WatchAsync(Phase phase, CancellationToken cancellationToken)
    {
        var watches = judge.Timeline.Apps.Select(app => new RecoveryWatch(judge, options, app, phase)).ToList();
        return session.Recorder.RecordUntilAsync(
            () =>
            {
                watches.ForEach(watch => watch.Update(Now));
                progress.ShowProvisional(watches.Select(watch => watch.Provisional).OfType<Assessment>());
                Supervise(phase.FaultEnd, AppExit.MaxRestarts);
                return watches.TrueForAll(watch => watch.IsOver);
            },
            cancellationToken);
    }

    private void Supervise(double since, int maxRestarts)
    {
        foreach (var app in session.Apps.Where(app => app.HasExited && judge.GetBaseline(app.Timeline).IsRunning))
        {
            if (app.Timeline.Samples.TakeLast(1 + (int)(RestartDelay / AppSample.Interval)).All(sample => sample.IsDown)
                && app.Timeline.CountExits(since, Now) <= maxRestarts)
            {
                session.Control.RestartExited(app);
            }
        }
    }
}

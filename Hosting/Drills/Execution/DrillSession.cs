using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Caches;
using RedisTopologies.Hosting.Drills.Confirming;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Recording;
using RedisTopologies.Hosting.Drills.Requests;
using RedisTopologies.Hosting.Drills.Servers;
using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Network.Faults;
using RedisTopologies.Hosting.Network.Faults.Callers;

namespace RedisTopologies.Hosting.Drills.Execution;

/// <summary>Puts the apps under observation, sends their traffic, and restores them afterward.</summary>
internal sealed class DrillSession(
    RunningTopology topology,
    IReadOnlyList<DrilledApp> apps,
    DrillOptions options,
    DrillConfirmation confirmation,
    DrillClock clock,
    DrillProgress progress)
{
    /// <summary>The time that the apps have to start again after the drill.</summary>
    private static readonly TimeSpan RestoreTimeout = TimeSpan.FromSeconds(90);

    /// <summary>The interval at which queues are inspected. It's out of step with common timers.</summary>
    private static readonly TimeSpan QueueInterval = TimeSpan.FromMilliseconds(730);

    /// <summary>The interval at which processes are inspected. It's longer, because listing them is expensive.</summary>
    private static readonly TimeSpan ProcessInterval = TimeSpan.FromSeconds(2);

    private ClientRecorder? _clients;
    private CancellationToken _sending;

    public RunningTopology Topology => topology;

    /// <summary>Gets the apps that are judged.</summary>
    public IReadOnlyList<DrilledApp> Apps => [.. apps.Where(app => app.IsJudged)];

    /// <summary>Gets the apps, including the front ends that have no requests yet.</summary>
    public IReadOnlyList<DrilledApp> Candidates => apps;

    public KeyDeleter Keys => field ??= new([.. options.DeleteKeys], Servers);

    public DrillConfirmation Confirmation => confirmation;

    /// <summary>Gets a value indicating whether the entries of HybridCache are deleted after each use.</summary>
    public bool DeletesCacheEntries => Servers.IsCopy && confirmation is { AllowsCacheMisses: true, HasLocalCache: true };

    public DrillClock Clock => clock;

    public AppControl Control { get; } = new(apps, topology.Services, clock);

    public DrillServers Servers { get; } = new(topology);

    public ClientRecorder Clients => _clients ?? throw new InvalidOperationException("The session hasn't started.");

    public TimelineRecorder Recorder => field ??= new(apps, Clients, Servers, clock);

    /// <summary>Starts the session, runs an action, and ends the session even if the action fails or is canceled.</summary>
    /// <param name="action">The action. It must start the apps, which are stopped so that their handshakes are recorded.</param>
    /// <param name="cancellationToken">A token to cancel the start and the action.</param>
    public async Task RunAsync(Func<CancellationToken, Task> action, CancellationToken cancellationToken)
    {
        var shutdown = topology.Services.Lifetime.ApplicationStopping;
        using var following = CancellationTokenSource.CreateLinkedTokenSource(shutdown);
        using var sending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var hasStoppedApps = false;
        try
        {
            await Control.FollowAsync(following.Token).ConfigureAwait(false);
            _ = RepeatAsync(ProcessInterval, Control.Reaper.UpdateAsync, following.Token);
            await (Servers.IsCopy ? Servers.StartCopyAsync(cancellationToken) : Task.CompletedTask).ConfigureAwait(false);
            var owners = new OwnerLookup(apps, ProcessLookup.Create(topology.Plan, topology.Services.Notifications), clock.Time);
            var commands = await Servers.ListCommandsAsync(cancellationToken).ConfigureAwait(false);
            _clients = new(commands, owners.FindAsync, Servers.GetTarget, clock.Time);

            hasStoppedApps = true;
            await Control.StopAsync(cancellationToken).ConfigureAwait(false);
            await (Servers.IsCopy ? CopyAsync(cancellationToken) : Task.CompletedTask).ConfigureAwait(false);
            await topology.Controller.FaultRelay!.ObserveClientsAsync(_clients, cancellationToken).ConfigureAwait(false);
            using var hooks = StartupHooks.Add(apps.Where(app => app.UsesRedis).Select(app => app.Resource!), options.DisableLocalCache);
            _sending = sending.Token;
            Start([.. Apps.SelectMany(app => app.Requests.Append(app.Health)).OfType<RequestLoop>()]);
            if (DeletesCacheEntries is var deletesEntries && (deletesEntries || options.DeleteKeys.Count > 0))
            {
                apps.Select(app => app.Traffic).ToList().ForEach(traffic => traffic.OnKeyUsed =
                    (database, key) => Keys.OnUsed(database, key, isCacheEntry: deletesEntries && traffic.Entries.IsReloadable(key)));
                _ = RepeatAsync(KeyDeleter.Interval, () => Keys.DeleteAsync(_sending), _sending);
            }

            _ = FollowQueuesAsync(sending.Token);
            _ = RepeatAsync(ProcessInterval, Clients.ForgetAbandonedAsync, sending.Token);
            await action(cancellationToken).ConfigureAwait(false);
            WarnOfLimitations();
        }
        finally
        {
            progress.Begin(options.IsStandalone ? "Stopping the apps." : "Restoring the apps.");
            await sending.CancelAsync().ConfigureAwait(false);
            await (hasStoppedApps ? RestoreAsync(shutdown) : Servers.StopCopyAsync(shutdown)).ConfigureAwait(false);
            await following.CancelAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Starts sending further requests. The recorder mustn't be running.</summary>
    public void AddTraffic(IReadOnlyList<(DrilledApp App, ITraffic Traffic)> added)
    {
        var loops = added.Select(one => one.App).Except(Apps).Select(app => app.Health).OfType<RequestLoop>().ToList();
        foreach (var (app, traffic) in added)
        {
            traffic.Labels.ToList().ForEach(label => app.Timeline.Requests[label] = []);
            app.Requests.Add(new(traffic));
            loops.Add(app.Requests[^1]);
        }

        Start(loops);
    }

    /// <summary>Stops the apps. If they use a copy of the data, it's replaced with a new one.</summary>
    public async Task ResetAsync(CancellationToken cancellationToken)
    {
        await Control.StopAsync(cancellationToken).ConfigureAwait(false);
        if (Servers.IsCopy)
        {
            var refusal = await topology.Controller.Faults.InjectAsync(new ClientFault.Refusal(), cancellationToken).ConfigureAwait(false);
            await using var refusing = refusal.ConfigureAwait(false);
            await Servers.ResetSettingsAsync(cancellationToken).ConfigureAwait(false);
            await CopyAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Records a phase without a fault.</summary>
    public async Task RecordAsync(DrillTimeline timeline, PhaseKind kind, double seconds, CancellationToken cancellationToken)
    {
        var phase = new Phase(kind, Recorder.Now) { HasFreshData = kind == PhaseKind.Baseline || Servers.IsCopy };
        timeline.Phases.Add(phase);
        await RecordForAsync(seconds, cancellationToken).ConfigureAwait(false);
        phase.End = Recorder.Now;
    }

    public Task RecordForAsync(double seconds, CancellationToken cancellationToken)
    {
        var end = Recorder.Now + seconds - (AppSample.Interval / 2);
        return Recorder.RecordUntilAsync(() => Recorder.Now > end, cancellationToken);
    }

    /// <summary>Copies the data, without the queued jobs that the user hasn't allowed to run again.</summary>
    /// <remarks>A queue that the user wasn't asked about was empty when the drill began, so the apps expect it to be empty.</remarks>
    private async Task CopyAsync(CancellationToken cancellationToken)
    {
        await Servers.CopyAsync(cancellationToken).ConfigureAwait(false);
        if (confirmation.Answer is { AllowsRest: true } answer && answer.Queues?.ContainsValue(value: false) != true)
        {
            return;
        }

        var collections = new StoredCollections(Servers, Servers.Primaries[0]);
        var denied = (await collections.FindAsync(cancellationToken).ConfigureAwait(false))
            .FindAll(group => !confirmation.Answer.Allows(DrillConfirmation.ForQueue(group)));
        foreach (var group in denied)
        {
            await collections.EmptyAsync(group, cancellationToken).ConfigureAwait(false);
        }

        if (denied.Count > 0)
        {
            var patterns = CoverageFacts.Join(denied.Select(group => group.Pattern));
            progress.Warn($"These keys are empty in the copy, so that no job runs twice: {patterns}. "
                + $"To keep one, allow it under \"queues\" in {confirmation.Path}.");
        }
    }

    private void Start(List<RequestLoop> loops)
    {
        foreach (var (index, loop) in loops.Index())
        {
            _ = loop.RunAsync(RequestLoop.Interval * index / loops.Count, clock, _sending);
        }
    }

    private async Task RepeatAsync(TimeSpan interval, Func<Task> probe, CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(interval, clock.Time);
        do
        {
            try
            {
                await probe().ConfigureAwait(false);
            }
            catch (Exception failure) when (!stopping.IsCancellationRequested)
            {
                progress.Warn($"The drill couldn't always inspect the apps' queues and processes ({failure.GetType().Name}).");
            }
        }
        while (await timer.WaitForNextTickAsync(stopping).ConfigureAwait(false));
    }

    private async Task FollowQueuesAsync(CancellationToken stopping)
    {
        var connections = new QueryConnections(topology.Controller, Servers);
        await using var open = connections.ConfigureAwait(false);
        await RepeatAsync(QueueInterval, ReadAsync, stopping).ConfigureAwait(false);

        async Task ReadAsync()
        {
            foreach (var app in apps)
            {
                var age = clock.GetElapsed(Control.StartTime);
                app.Queues = await QueueProbe.ReadAsync(app.Traffic.Queues, age, command => connections.TryQueryAsync(command, stopping))
                    .ConfigureAwait(false);
            }
        }
    }

    private void WarnOfLimitations()
    {
        if (Clients.HasUnknownClients)
        {
            progress.Warn($"Some connections to {topology.Name} couldn't be attributed to an app, and weren't judged."
                + (Servers.IsCopy ? " Anything that they wrote was discarded with the copy." : null));
        }

        var changed = Apps.SelectMany(app => app.Timeline.Signals).Where(signal => signal.IsStored)
            .Select(signal => signal.Pattern).OfType<string>().Except([string.Empty]).ToList();
        if (confirmation.DiscardsChanges && changed.Count > 0)
        {
            progress.Warn($"The apps' changes to these keys are discarded, but their other changes remain: {CoverageFacts.Join(changed)}.");
        }

        if (Clients.HasEmulatedKeepAlive)
        {
            progress.Warn(
                $"{DrillScenario.SilentConnections} reset idle connections after {ClientFault.Silence.KeepAliveTime.TotalSeconds} s, "
                + "as TCP keepalive would. A drill can check that the client enables keepalive only if the app is a process on Linux.");
        }

        foreach (var app in apps.Where(app => app.Traffic.HasUnreadableTraffic))
        {
            progress.Warn($"{app.Name} has a connection that wasn't judged, because its replies can't be matched with its requests.");
        }
    }

    /// <summary>Returns the apps to the user's servers. They're restarted, because they may be stuck or have state from the copy.</summary>
    private async Task RestoreAsync(CancellationToken shutdown)
    {
        try
        {
            await Control.StopAsync(shutdown).ConfigureAwait(false);
        }
        catch (DistributedApplicationException failure)
        {
            progress.Warn(failure.Message);
        }
        finally
        {
            topology.Controller.FaultRelay!.EndObservation();
        }

        var stopping = Servers.StopCopyAsync(shutdown);
        if (options.IsStandalone && !apps.Any(app => app.IsManaged && NodeLifetime.IsPersistent(app.Resource!)))
        {
            await stopping.ConfigureAwait(false);
            return;
        }

        // A job that the drill interrupted has finished only on the copy, so it runs again.
        var restored = Apps;
        apps.ToList().ForEach(app => app.IsJob &= !Servers.IsCopy);
        await Control.StartAsync(skipsWaits: false, shutdown).ConfigureAwait(false);
        await stopping.ConfigureAwait(false);
        await Control.WaitAsync(() => restored.All(app => app.IsRunning || app.HasEnded), RestoreTimeout, shutdown).ConfigureAwait(false);
        foreach (var app in restored.Where(app => !app.IsRunning))
        {
            progress.Warn($"{app.Name} didn't start again after the drill. Check its console log.");
        }
    }
}

using System.Collections.Concurrent;
using System.Globalization;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Follows the states and logs of the apps in a drill, and restarts the apps through Aspire's own commands.</summary>
internal sealed class AppControl(IReadOnlyList<DrilledApp> apps, AppHostServices services, DrillClock clock)
{
    /// <summary>The time that the apps have to stop. The orchestrator kills a process that ignores the request for ten seconds.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(1);

    /// <summary>The time to wait for a start command to take effect before the next app is started anyway.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(20);

    /// <summary>The time for which an app may wait for other resources before its waits are skipped. Satisfied waits end at once.</summary>
    private static readonly TimeSpan WaitGrace = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The time for the orchestrator to remove a stopped app's endpoints, which it doesn't report. It caches them by the app's name, so a
    /// start that overtakes the removal can leave the app unreachable.
    /// </summary>
    private static readonly TimeSpan EndpointCleanupTime = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<DrilledApp, Task> _starts = [];

    public OrphanReaper Reaper { get; } = new(apps, clock);

    /// <summary>Gets the time at which all apps were last started together.</summary>
    public double StartTime { get; private set; }

    /// <summary>Follows the apps until the token is canceled. Returns when the state of every replica is known.</summary>
    public async Task FollowAsync(CancellationToken stopping)
    {
        _ = FollowStatesAsync(stopping);
        await WaitAsync(() => apps.All(app => app.Instances.Count >= (app.Resource?.GetReplicaCount() ?? 0)), StartTimeout, stopping)
            .ConfigureAwait(false);
        foreach (var (app, instance) in apps.SelectMany(app => app.Instances.Keys, (app, instance) => (app, instance)))
        {
            _ = FollowLogAsync(app, instance, stopping);
        }
    }

    /// <summary>Stops the managed apps, and waits until they have exited.</summary>
    /// <exception cref="DistributedApplicationException">An app didn't stop.</exception>
    public Task StopAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(apps.Where(app => app.IsManaged).Select(async app =>
        {
            // A stop command would queue behind a start that is waiting for other resources, and could then undo a later start.
            var starting = _starts.GetValueOrDefault(app, Task.CompletedTask);
            await SkipWaitsAsync(app, starting, cancellationToken).ConfigureAwait(false);
            await WaitAsync(() => starting.IsCompleted, StartTimeout, cancellationToken).ConfigureAwait(false);
            var ids = app.Instances.Values.Select(ResourceIds.Get).OfType<string>().ToList();
            var hasCrashed = app.HasExited;
            app.OnStopping();
            var stopping = app.IsStopped ? Task.CompletedTask : ExecuteAsync(app, KnownResourceCommands.StopCommand);
            if (!await WaitAsync(() => stopping.IsCompleted && app.IsStopped, StopTimeout, cancellationToken).ConfigureAwait(false))
            {
                throw new DistributedApplicationException(string.Create(
                    CultureInfo.InvariantCulture, $"{app.Name} didn't stop within {StopTimeout.TotalSeconds} s. Check its console log."));
            }

            ids.ForEach(hasCrashed || app.Abandoned.Any() ? Reaper.Kill : Reaper.Forget);
            app.OnStopped();
            if (app.Resource!.HasAnnotationOfType<EndpointAnnotation>())
            {
                await Task.Delay(EndpointCleanupTime, services.Time, CancellationToken.None).ConfigureAwait(false);
            }
        }));

    /// <summary>Starts the managed apps, without waiting until they're running.</summary>
    /// <param name="skipsWaits">Whether to start an app even if a resource that it waits for is unhealthy, as in production.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    public async Task StartAsync(bool skipsWaits, CancellationToken cancellationToken)
    {
        // The other apps aren't restarted, but their work begins again too.
        StartTime = clock.Now;
        apps.ToList().ForEach(app => app.OnStarting(StartTime));

        // An app fails to start if a resource that it waits for is still stopped.
        foreach (var level in apps.Where(app => app.IsManaged).GroupBy(app => GetDepth(app.Resource!, [])).OrderBy(level => level.Key))
        {
            await Task.WhenAll(level.Select(async app =>
            {
                var starting = _starts[app] = ExecuteAsync(app, KnownResourceCommands.StartCommand);
                await WaitAsync(() => starting.IsCompleted || app.IsWaiting, StartTimeout, cancellationToken).ConfigureAwait(false);
                if (skipsWaits && !await WaitAsync(() => starting.IsCompleted, WaitGrace, cancellationToken).ConfigureAwait(false))
                {
                    await SkipWaitsAsync(app, starting, cancellationToken).ConfigureAwait(false);
                }
            })).ConfigureAwait(false);
        }
    }

    /// <summary>Starts the replicas of an app that have exited, as a supervisor would. The other replicas keep running.</summary>
    public void RestartExited(DrilledApp app)
    {
        var shutdown = services.Lifetime.ApplicationStopping;
        if (app.TakeExited() is [_, ..] exited)
        {
            app.OnStarting(clock.Now);
            _starts[app] = Task.WhenAll(exited.Select(RestartAsync).Append(_starts.GetValueOrDefault(app, Task.CompletedTask)));
        }

        async Task RestartAsync(string replica)
        {
            // A second start command skips the waits for other resources.
            Task StartOnceAsync() => services.Commands.ExecuteCommandAsync(replica, KnownResourceCommands.StartCommand, shutdown);
            var starting = StartOnceAsync();
            var isDone = await WaitAsync(() => starting.IsCompleted, WaitGrace, shutdown).ConfigureAwait(false);
            var isWaiting = !isDone && app.Instances[replica].State?.Text == KnownResourceStates.Waiting;
            await Task.WhenAll(starting, isWaiting ? StartOnceAsync() : starting).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until a condition is true. Returns false if the timeout elapses first.</summary>
    public async Task<bool> WaitAsync(Func<bool> condition, TimeSpan timeout, CancellationToken cancellationToken)
    {
        for (var start = services.Time.GetTimestamp(); !condition();)
        {
            if (services.Time.GetElapsedTime(start) > timeout)
            {
                return false;
            }

            await Task.Delay(PollInterval, services.Time, cancellationToken).ConfigureAwait(false);
        }

        return true;
    }

    /// <summary>Returns the length of the longest chain of resources that a resource waits for.</summary>
    private static int GetDepth(IResource resource, IResource[] path) => path.Contains(resource)
        ? 0
        : resource.Annotations.OfType<WaitAnnotation>().Select(wait => 1 + GetDepth(wait.Resource, [.. path, resource])).Append(0).Max();

    /// <summary>Makes Aspire skip the waits of a starting app, which it does when the app is started a second time.</summary>
    private async Task SkipWaitsAsync(DrilledApp app, Task starting, CancellationToken cancellationToken)
    {
        await WaitAsync(() => starting.IsCompleted || app.IsWaiting, StartTimeout, cancellationToken).ConfigureAwait(false);
        _ = starting.IsCompleted || !app.IsWaiting ? null : ExecuteAsync(app, KnownResourceCommands.StartCommand);
    }

    /// <summary>Runs a command. Canceling the drill doesn't cancel it, because that could leave the app in an unknown state.</summary>
    private Task<ExecuteCommandResult> ExecuteAsync(DrilledApp app, string command) =>
        services.Commands.ExecuteCommandAsync(app.Resource!, command, services.Lifetime.ApplicationStopping);

    private async Task FollowStatesAsync(CancellationToken stopping)
    {
        await foreach (var change in services.Notifications.WatchAsync(stopping).ConfigureAwait(false))
        {
            apps.FirstOrDefault(app => app.Resource == change.Resource)?.OnChanged(change);
        }
    }

    private async Task FollowLogAsync(DrilledApp app, string instance, CancellationToken stopping)
    {
        await foreach (var lines in services.ResourceLoggers.WatchAsync(instance).WithCancellation(stopping).ConfigureAwait(false))
        {
            foreach (var line in lines)
            {
                app.OnLogged(line.Content);
            }
        }
    }
}

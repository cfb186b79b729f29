using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Polls a formed topology every second, and publishes and logs its state.</summary>
internal sealed class TopologyWatcher(
    TopologyPlan plan,
    TopologyObserver observer,
    DashboardUpdater dashboard,
    StateRecorder state,
    ResourceNotificationService notifications,
    ILogger logger,
    TimeProvider time) : IDisposable
{
    /// <summary>The polling interval. It is short enough for a failover to be detected within a second or two.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Serializes the requests that change the roles.</summary>
    private readonly SemaphoreSlim _changeLock = new(1, 1);

    /// <summary>
    /// Serializes saving, logging and publishing observations, so that an older observation never overwrites a newer one.
    /// </summary>
    private readonly SemaphoreSlim _publishLock = new(1, 1);
    private readonly HealthChangeTracker _healthChanges = new();
    private string? _lastPollError;

    /// <summary>Gets the callback that describes the last failover, or returns null if there has been none.</summary>
    public Func<string?> GetLastFailover { get; init; } = () => null;

    /// <summary>Monitors the topology until the token is canceled.</summary>
    /// <remarks>Polling continues during a failover.</remarks>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            try
            {
                await ObserveAsync(cancellationToken).ConfigureAwait(false);
                _lastPollError = null;
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                LogFailure(failure);
            }
        }
        while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Changes the roles and publishes the result. No other change runs concurrently.</summary>
    /// <exception cref="RedisException">The change failed.</exception>
    public async Task ChangeAsync(Func<Task> change, CancellationToken cancellationToken)
    {
        await _changeLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await change().ConfigureAwait(false);
            await ObserveAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _changeLock.Release();
        }
    }

    /// <summary>Polls the topology and publishes the observation.</summary>
    private async Task ObserveAsync(CancellationToken cancellationToken)
    {
        await observer.PollAsync(cancellationToken).ConfigureAwait(false);
        await PublishAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Saves the latest observation for the next run, shows it in the dashboard and logs any changes.</summary>
    public async Task PublishAsync(CancellationToken cancellationToken)
    {
        await _publishLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // Use the latest observation, because a newer one may have been made while waiting for the lock.
            var now = observer.Description!;
            state.Save();
            LogChanges(now);
            await dashboard.ShowAsync(now, observer.Statistics, GetLastFailover()).ConfigureAwait(false);
            if (await NodeStates.HaveAllExitedAsync(notifications, plan, now, cancellationToken).ConfigureAwait(false))
            {
                await dashboard.SetStoppedAsync().ConfigureAwait(false);
            }
            else
            {
                await dashboard.SetRunningAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            _publishLock.Release();
        }
    }

    public void Dispose()
    {
        _changeLock.Dispose();
        _publishLock.Dispose();
    }

    private void LogChanges(TopologyDescription now)
    {
        if (plan.Membership.Resize is { Shards: not null })
        {
            // Open slots aren't a problem while they're being moved.
            return;
        }

        switch (_healthChanges.Observe(now))
        {
            case TopologyEvent.Unhealthy:
                HostingLog.Unhealthy(logger, plan.Name, now.ProblemText);
                break;
            case TopologyEvent.Recovered:
                HostingLog.Healthy(logger, plan.Name);
                break;
        }
    }

    /// <summary>
    /// Logs a monitoring failure unless it is the same as the previous one. Monitoring continues because the next poll may succeed.
    /// </summary>
    private void LogFailure(Exception failure)
    {
        if (failure.Message != _lastPollError)
        {
            HostingLog.NotSeen(logger, plan.Name, failure.Message);
        }

        _lastPollError = failure.Message;
    }
}

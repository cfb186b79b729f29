using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Network.Faults;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Polls a formed topology every second, publishes and logs its state, and repairs it if it doesn't recover on its own.</summary>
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

    /// <summary>Serializes changes to the topology, such as failovers and repairs.</summary>
    private readonly SemaphoreSlim _changeLock = new(1, 1);

    /// <summary>
    /// Serializes saving, logging and publishing observations, so that an older observation never overwrites a newer one.
    /// </summary>
    private readonly SemaphoreSlim _publishLock = new(1, 1);
    private readonly RepairSchedule _repairs = new(plan.Resource, time);
    private readonly HealthChangeTracker _healthChanges = new();
    private string? _lastPollError;
    private string? _lastRepairError;

    public RepairSuspension RepairSuspension { get; init; } = new();

    /// <summary>Gets the callback that describes the last failover, or returns null if there has been none.</summary>
    public Func<string?> GetLastFailover { get; init; } = () => null;

    /// <summary>Monitors the topology until the token is canceled.</summary>
    /// <remarks>Polling continues during a failover or repair.</remarks>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        var repair = Task.CompletedTask;
        try
        {
            do
            {
                try
                {
                    await ObserveAsync(cancellationToken).ConfigureAwait(false);
                    if (await _changeLock.WaitAsync(TimeSpan.Zero, cancellationToken).ConfigureAwait(false))
                    {
                        repair = RepairIfDueAsync(cancellationToken);
                    }

                    _lastPollError = null;
                }
                catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
                {
                    LogFailure(failure);
                }
            }
            while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false));
        }
        finally
        {
            await repair.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Changes the topology and publishes the result. No other change to the topology runs concurrently.</summary>
    /// <typeparam name="TAdministrator">The interface that the change needs. The topology's administrator must implement it.</typeparam>
    /// <exception cref="RedisException">The change failed.</exception>
    public async Task ChangeAsync<TAdministrator>(Func<TAdministrator, Task> change, CancellationToken cancellationToken)
    {
        await _changeLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            observer.UpdateDataNodes();
            await change((TAdministrator)observer.Administrator).ConfigureAwait(false);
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
                _lastRepairError = null;
                HostingLog.Healthy(logger, plan.Name);
                break;
        }
    }

    /// <summary>Repairs the topology if a repair is due, and then releases the change lock that the caller acquired.</summary>
    private async Task RepairIfDueAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (RepairSuspension.Token.IsCancellationRequested)
            {
                _repairs.Restart();
            }
            else if (_repairs.IsDue(observer.Description!))
            {
                await RepairAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            LogFailure(failure);
        }
        finally
        {
            _changeLock.Release();
        }
    }

    /// <summary>Forms the topology again, for example after a node restarted without data or as a replica of a former master.</summary>
    private async Task RepairAsync(CancellationToken cancellationToken)
    {
        var suspended = RepairSuspension.Token;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, suspended);
        timeout.CancelAfter(RepairSchedule.RepairTimeout);
        try
        {
            await observer.Administrator.FormAsync(timeout.Token).ConfigureAwait(false);
            await ObserveAsync(cancellationToken).ConfigureAwait(false);
            if (observer.Description!.Health == TopologyHealth.Healthy)
            {
                HostingLog.Repaired(logger, plan.Name);
            }
        }
        catch (RedisException exception)
        {
            LogRepairFailure(NodeStatus.ReplaceAddresses(exception.Message, dashboard.Names));
        }
        catch (OperationCanceledException) when (suspended.IsCancellationRequested)
        {
            // A fault was injected. The repair starts over after the fault has ended.
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            LogRepairFailure($"it timed out after {RepairSchedule.RepairTimeout.TotalSeconds} s");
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

    /// <summary>
    /// Logs why a repair failed, unless the reason is unchanged. Repairs are retried every few seconds and usually fail for the same
    /// reason.
    /// </summary>
    private void LogRepairFailure(string reason)
    {
        if (reason != _lastRepairError)
        {
            _lastRepairError = reason;
            HostingLog.NotRepaired(logger, plan.Name, reason);
        }
    }
}

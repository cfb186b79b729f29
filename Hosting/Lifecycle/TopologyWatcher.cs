using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Dashboard;
using RedisTopologies.Hosting.Faults;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Statistics;

namespace RedisTopologies.Hosting.Lifecycle;

/// <summary>Polls a formed topology every second, publishes and logs its state, and repairs it if it doesn't recover on its own.</summary>
internal sealed class TopologyWatcher(
    TopologyPlan plan,
    ITopologyAdministrator administrator,
    DashboardUpdater dashboard,
    MasterTracker masterTracker,
    Func<TopologyStatistics> getStatistics,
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
    private readonly Lock _gate = new();
    private readonly RepairSchedule _repairs = new(plan.Resource, time);
    private readonly HealthChangeTracker _healthChanges = new();
    private readonly FailoverHistory _failovers = new(time);
    private TopologyDescription? _description;
    private long _pollsStarted;
    private long _newestPoll;
    private string? _lastPollError;
    private string? _lastRepairError;

    /// <summary>Gets the most recent observation of the topology, or null before the first poll.</summary>
    public TopologyDescription? Description => Volatile.Read(ref _description);

    public RepairSuspension RepairSuspension { get; init; } = new();

    /// <summary>Gets the callback that returns the data nodes that are currently part of the topology.</summary>
    public Func<IReadOnlyList<TopologyNode>> GetDataNodes { get; init; } = () => [];

    /// <summary>Monitors the topology until the token is canceled.</summary>
    /// <remarks>
    /// Polling continues during a failover or repair so that a new master is saved immediately. If the AppHost exited before saving the new
    /// master, the next run would start from the former master and discard the newer writes.
    /// </remarks>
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

    /// <summary>Performs a failover and publishes the new roles. No other change to the topology runs concurrently.</summary>
    /// <exception cref="RedisException">The failover failed.</exception>
    public Task<FailoverResult> FailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken) =>
        ChangeRolesAsync(() => administrator.FailOverAsync(replica, cancellationToken), cancellationToken);

    /// <summary>Promotes a replica without involving the master, and publishes the new roles.</summary>
    /// <exception cref="RedisException">The promotion failed.</exception>
    public Task<FailoverResult> ForceFailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken) => ChangeRolesAsync(
        () => ((IReplicationAdministrator)administrator).ForceFailOverAsync(replica, cancellationToken), cancellationToken);

    /// <summary>Makes a second master a replica, and publishes the new roles.</summary>
    /// <exception cref="RedisException">The demotion failed.</exception>
    public Task DemoteAsync(RedisEndpoint node, CancellationToken cancellationToken) => ChangeRolesAsync(
        async () =>
        {
            await ((IReplicationAdministrator)administrator).DemoteAsync(node, cancellationToken).ConfigureAwait(false);
            return node;
        },
        cancellationToken);

    /// <summary>
    /// Removes a node from the topology and publishes the new membership. No other change to the topology runs concurrently.
    /// </summary>
    /// <exception cref="RedisException">A Raft group needs the node, or the change wasn't committed.</exception>
    public Task<string> RemoveMemberAsync(string node, CancellationToken cancellationToken) => ChangeAsync(
        async () =>
        {
            if (administrator is IGroupAdministrator group)
            {
                await group.RemoveAsync(dashboard.GetEndpoint(node)!.Value, cancellationToken).ConfigureAwait(false);
            }

            plan.Membership.Leave(node);
            return node;
        },
        cancellationToken);

    /// <summary>Runs a step of a resize and publishes the result. No other change to the topology runs concurrently.</summary>
    public Task ChangeAsync(Func<IResizableAdministrator, Task> change, CancellationToken cancellationToken) => ChangeAsync(
        async () =>
        {
            UpdateDataNodes();
            await change((IResizableAdministrator)administrator).ConfigureAwait(false);
            return true;
        },
        cancellationToken);

    private void UpdateDataNodes()
    {
        lock (_gate)
        {
            (administrator as IResizableAdministrator)?.SetDataNodes(GetDataNodes());
        }
    }

    private Task<T> ChangeRolesAsync<T>(Func<Task<T>> change, CancellationToken cancellationToken) => plan.Membership.IsRetired
        ? throw new RedisAdministrationException($"{plan.Name} was retired by a migration. Migrate data back to it first.")
        : ChangeAsync(change, cancellationToken);

    private async Task<T> ChangeAsync<T>(Func<Task<T>> change, CancellationToken cancellationToken)
    {
        await _changeLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var result = await change().ConfigureAwait(false);
            await ObserveAsync(cancellationToken).ConfigureAwait(false);
            return result;
        }
        finally
        {
            _changeLock.Release();
        }
    }

    /// <summary>Polls the topology and publishes the observation.</summary>
    private async Task ObserveAsync(CancellationToken cancellationToken)
    {
        await PollAsync(cancellationToken).ConfigureAwait(false);
        await PublishAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Saves the latest observation for the next run, shows it in the dashboard and logs any changes.</summary>
    public async Task PublishAsync(CancellationToken cancellationToken)
    {
        await _publishLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // Use the latest observation, because a newer one may have been made while waiting for the lock.
            var now = Description!;
            masterTracker.Save();
            LogChanges(now);
            await dashboard.ShowAsync(now, getStatistics(), _failovers.Last).ConfigureAwait(false);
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

    /// <summary>Queries the nodes and returns the newest observation.</summary>
    /// <remarks>
    /// If a node has just stopped responding, the query is retried once, because a healthy node can miss the half-second timeout on a busy
    /// machine. This method can run concurrently because each starting node calls it.
    /// </remarks>
    public async Task<TopologyDescription> PollAsync(CancellationToken cancellationToken)
    {
        var pollNumber = Interlocked.Increment(ref _pollsStarted);
        UpdateDataNodes();
        var description = await administrator.DescribeAsync(cancellationToken).ConfigureAwait(false);
        if (Description is { } before && NodeStatus.GetUnresponsiveNodes(description).Except(NodeStatus.GetUnresponsiveNodes(before)).Any())
        {
            description = await administrator.DescribeAsync(cancellationToken).ConfigureAwait(false);
        }

        description = plan.Resource.NeedsOperator ? SecondMasters.AddRemedy(description) : description;
        description = NodeStatus.ReplaceAddresses(description, dashboard.Names);
        lock (_gate)
        {
            // Discard this observation if a newer one has already completed. A stale observation could restore a former master.
            if (pollNumber > _newestPoll)
            {
                _newestPoll = pollNumber;
                masterTracker.Observe(description, dashboard.Names);
                Volatile.Write(ref _description, plan.Membership.IsRetired ? AsRetired(description) : description);
            }

            return _description!;
        }
    }

    public void Dispose()
    {
        _changeLock.Dispose();
        _publishLock.Dispose();
    }

    /// <summary>
    /// Reports a topology that was retired by a migration as healthy if all nodes respond. It intentionally has no master, so it needs no
    /// repair and dependent apps can start.
    /// </summary>
    private static TopologyDescription AsRetired(
        TopologyDescription observed) => NodeStatus.GetUnresponsiveNodes(observed).Count > 0 ? observed : observed with
    {
        Health = TopologyHealth.Healthy,
        Problems = [],
        Nodes = [.. observed.Nodes.Select(node => node with { Problem = null })],
    };

    private void LogChanges(TopologyDescription now)
    {
        // Masters are missing during a failover. That is logged as a health problem rather than as a change of master.
        var masters = NodeStatus.FormatMasters(plan.Resource, now, dashboard.Names, plan.Membership.IsRetired);
        var membership = plan.Membership;
        if (membership.Resize is { Shards: not null })
        {
            // Adding or removing a shard isn't a failover, and open slots aren't a problem while they're being moved.
            _failovers.Reset();
            return;
        }

        if (_failovers.Observe(masters, areComplete: now.Masters.Count >= membership.Masters) is { } before)
        {
            HostingLog.MastersChanged(logger, plan.Name, masters, before);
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
            else if (_repairs.IsDue(Description!))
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
            await administrator.FormAsync(timeout.Token).ConfigureAwait(false);
            await ObserveAsync(cancellationToken).ConfigureAwait(false);
            if (Description!.Health == TopologyHealth.Healthy)
            {
                HostingLog.Repaired(logger, plan.Name);
            }
        }
        catch (RedisException exception)
        {
            // A repair never discards the data of a second master. The node's problem names the command that does.
            var second = plan.Resource.NeedsOperator ? SecondMasters.Find(Description!).FirstOrDefault() : null;
            LogRepairFailure(second?.Problem ?? NodeStatus.ReplaceAddresses(exception.Message, dashboard.Names));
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

using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Dashboard;
using RedisTopologies.Hosting.Figures;

namespace RedisTopologies.Hosting.Lifecycle;

/// <summary>Polls a formed topology every second, publishes and logs its state, and repairs it if it doesn't recover on its own.</summary>
internal sealed class TopologyWatcher(
    RedisTopologyResource topology,
    ITopologyAdministrator administrator,
    TopologyPublisher publisher,
    MasterMemory memory,
    Func<TopologyFigures> figures,
    ResourceNotificationService notifications,
    ILogger logger,
    TimeProvider time) : IDisposable
{
    /// <summary>The polling interval. It is short enough for a failover to be detected within a second or two.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Serializes changes to the topology, such as failovers and repairs.</summary>
    private readonly SemaphoreSlim _turn = new(1, 1);

    /// <summary>
    /// Serializes saving, logging and publishing observations, so that an older observation never overwrites a newer one.
    /// </summary>
    private readonly SemaphoreSlim _showing = new(1, 1);
    private readonly Lock _gate = new();
    private readonly RepairSchedule _repairs = new(topology, time);
    private readonly TopologyNews _news = new();
    private readonly FailoverHistory _failovers = new(time);
    private TopologyDescription? _description;
    private long _begun;
    private long _newest;
    private string? _failure;
    private string? _refusal;

    /// <summary>Gets the most recent observation of the topology, or null before the first poll.</summary>
    public TopologyDescription? Description => Volatile.Read(ref _description);

    /// <summary>Monitors the topology until the token is canceled.</summary>
    /// <remarks>
    /// Polling continues during a failover or repair so that a new master is saved immediately. If the AppHost exited at that point, the
    /// next run would start from the saved master and discard the writes of the other nodes.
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
                    if (await _turn.WaitAsync(TimeSpan.Zero, cancellationToken).ConfigureAwait(false))
                    {
                        repair = RepairInTurnAsync(cancellationToken);
                    }

                    _failure = null;
                }
                catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
                {
                    TellFailure(failure);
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
    public Task<FailoverResult> FailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken) => topology.IsRetired
        ? throw new RedisAdministrationException($"{topology.Name} was retired by a migration. Migrate data back to it first.")
        : ChangeAsync(() => administrator.FailOverAsync(replica, cancellationToken), cancellationToken);

    /// <summary>
    /// Removes a node from a Raft group and publishes the new membership. No other change to the topology runs concurrently.
    /// </summary>
    /// <exception cref="RedisException">The group needs the node, or the change wasn't committed.</exception>
    public Task<string> RemoveMemberAsync(string node, CancellationToken cancellationToken) => ChangeAsync(
        async () =>
        {
            await ((IGroupAdministrator)administrator).RemoveAsync(publisher.EndpointOf(node)!.Value, cancellationToken)
                .ConfigureAwait(false);
            topology.Plan!.Membership.Leave(node);
            return node;
        },
        cancellationToken);

    private async Task<T> ChangeAsync<T>(Func<Task<T>> change, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            var result = await change().ConfigureAwait(false);
            await ObserveAsync(cancellationToken).ConfigureAwait(false);
            return result;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Polls the topology, saves its state for the next run, updates the dashboard and logs any changes.</summary>
    private async Task ObserveAsync(CancellationToken cancellationToken)
    {
        await LookAsync(cancellationToken).ConfigureAwait(false);
        await _showing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // Use the latest observation, because a newer one may have been made while waiting for the lock.
            var now = Description!;
            memory.Keep();
            Tell(now);
            await publisher.ShowAsync(now, figures(), _failovers.Last).ConfigureAwait(false);
            if (await NodeStates.HaveAllEndedAsync(notifications, topology, now, cancellationToken).ConfigureAwait(false))
            {
                await publisher.StoppedAsync().ConfigureAwait(false);
            }
            else
            {
                await publisher.RunningAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            _showing.Release();
        }
    }

    /// <summary>Queries the nodes and returns the newest observation.</summary>
    /// <remarks>
    /// If a node has just stopped responding, the query is retried once, because a healthy node can miss the half-second timeout on a busy
    /// machine. This method can run concurrently because each starting node calls it.
    /// </remarks>
    public async Task<TopologyDescription> LookAsync(CancellationToken cancellationToken)
    {
        var look = Interlocked.Increment(ref _begun);
        (administrator as IGroupAdministrator)?.Expect(
            [.. topology.Members.Select(node => publisher.EndpointOf(node.Name)).OfType<RedisEndpoint>()]);
        var description = await administrator.DescribeAsync(cancellationToken).ConfigureAwait(false);
        if (Description is { } before && NodeStatus.SilentNodes(description).Except(NodeStatus.SilentNodes(before)).Any())
        {
            description = await administrator.DescribeAsync(cancellationToken).ConfigureAwait(false);
        }

        description = NodeStatus.WithNames(description, publisher.Names);
        lock (_gate)
        {
            // Discard this observation if a newer one has already completed. A stale observation could restore a former master.
            if (look > _newest)
            {
                _newest = look;
                memory.Learn(description, publisher.Names);
                Volatile.Write(ref _description, topology.IsRetired ? AsRetired(description) : description);
            }

            return _description!;
        }
    }

    public void Dispose()
    {
        _turn.Dispose();
        _showing.Dispose();
    }

    /// <summary>
    /// Reports a topology that was retired by a migration as healthy if all nodes respond. It intentionally has no master, so it needs no
    /// repair and dependent apps can start.
    /// </summary>
    private static TopologyDescription AsRetired(TopologyDescription seen) => NodeStatus.SilentNodes(seen).Count > 0 ? seen : seen with
    {
        Health = TopologyHealth.Healthy,
        Problems = [],
        Nodes = [.. seen.Nodes.Select(node => node with { Problem = null })],
    };

    private void Tell(TopologyDescription now)
    {
        // Masters are missing during a failover. That is logged as a health problem rather than as a change of master.
        var masters = NodeStatus.Masters(topology, now, publisher.Names);
        if (_failovers.Observe(masters, areComplete: now.Masters.Count >= topology.Shape.Masters) is { } before)
        {
            HostingLog.MastersChanged(logger, topology.Name, masters, before);
        }

        switch (_news.Of(now))
        {
            case TopologyEvent.Trouble:
                HostingLog.Unhealthy(logger, topology.Name, now.ProblemText);
                break;
            case TopologyEvent.Recovery:
                _refusal = null;
                HostingLog.Healthy(logger, topology.Name);
                break;
        }
    }

    /// <summary>Repairs the topology if a repair is due, and then releases the change lock that the caller acquired.</summary>
    private async Task RepairInTurnAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_repairs.IsDue(Description!))
            {
                await RepairAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            TellFailure(failure);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Forms the topology again, for example after a node restarted without data or as a replica of a former master.</summary>
    private async Task RepairAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(RepairSchedule.Limit);
        try
        {
            await administrator.FormAsync(limit.Token).ConfigureAwait(false);
            await ObserveAsync(cancellationToken).ConfigureAwait(false);
            if (Description!.Health == TopologyHealth.Healthy)
            {
                HostingLog.Repaired(logger, topology.Name);
            }
        }
        catch (RedisException refusal)
        {
            TellRefusal(NodeStatus.WithNames(refusal.Message, publisher.Names));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            TellRefusal($"it timed out after {RepairSchedule.Limit.TotalSeconds} s");
        }
    }

    /// <summary>
    /// Logs a monitoring failure unless it is the same as the previous one. Monitoring continues because the next poll may succeed.
    /// </summary>
    private void TellFailure(Exception failure)
    {
        if (failure.Message != _failure)
        {
            HostingLog.NotSeen(logger, topology.Name, failure.Message);
        }

        _failure = failure.Message;
    }

    /// <summary>
    /// Logs why a repair failed, unless the reason is unchanged. Repairs are retried every few seconds and usually fail for the same
    /// reason.
    /// </summary>
    private void TellRefusal(string reason)
    {
        if (reason != _refusal)
        {
            _refusal = reason;
            HostingLog.NotRepaired(logger, topology.Name, reason);
        }
    }
}

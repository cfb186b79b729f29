using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Dashboard;
using RedisTopologies.Hosting.Figures;

namespace RedisTopologies.Hosting.Lifecycle;

/// <summary>
/// Observes a formed topology once a second, shows and logs its state, and repairs it when it does not recover by itself.
/// </summary>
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
    /// <summary>A failover is to be seen within a second or two.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Held while the topology is changed.</summary>
    private readonly SemaphoreSlim _turn = new(1, 1);

    /// <summary>Held while an observation is saved, logged and shown: neither the file nor the dashboard may go back.</summary>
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

    /// <summary>The topology as it was seen last, or null before the first look.</summary>
    public TopologyDescription? Description => Volatile.Read(ref _description);

    /// <summary>Watches the topology until the token is cancelled.</summary>
    /// <remarks>
    /// The watch goes on during a failover or a repair, since a new master has to be saved at once. After a run that ends just then, the
    /// next one starts from the master in the file, and drops the writes of the others.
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

    /// <summary>Fails the topology over, while nothing else is done to it, and shows the new roles.</summary>
    /// <exception cref="RedisException">The failover could not be done.</exception>
    public Task<FailoverResult> FailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken) => topology.IsRetired
        ? throw new RedisAdministrationException($"{topology.Name} is retired by a migration: migrate to it first.")
        : ChangeAsync(() => administrator.FailOverAsync(replica, cancellationToken), cancellationToken);

    /// <summary>Removes a member of a Raft group, while nothing else is done to it, and shows the remaining ones.</summary>
    /// <exception cref="RedisException">The group can not do without it, or did not agree.</exception>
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

    /// <summary>Observes the topology, saves the state for the next run, shows it, and logs changes.</summary>
    private async Task ObserveAsync(CancellationToken cancellationToken)
    {
        await LookAsync(cancellationToken).ConfigureAwait(false);
        await _showing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // An observation made during this wait is the newer one.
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

    /// <summary>
    /// Observes the topology and returns the newest observation. A node that has just fallen silent gets a second try: on a busy machine a
    /// healthy node may miss its half second.
    /// </summary>
    /// <remarks>Observations run concurrently: every starting node makes one, and several may start at once.</remarks>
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
            // An observation that began earlier and ended later is stale, and would bring back a former master.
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

    /// <summary>A retired topology is meant to have no master: it needs no repair, and programs that wait for it may start.</summary>
    private static TopologyDescription AsRetired(TopologyDescription seen) => NodeStatus.SilentNodes(seen).Count > 0 ? seen : seen with
    {
        Health = TopologyHealth.Healthy,
        Problems = [],
        Nodes = [.. seen.Nodes.Select(node => node with { Problem = null })],
    };

    private void Tell(TopologyDescription now)
    {
        // Masters are missing during a failover, which is logged as a problem.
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

    /// <summary>Repairs what is due, and lets go of the turn.</summary>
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

    /// <summary>Forms the topology again after a node came back empty, or pointing at a former master.</summary>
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
            TellRefusal($"it took longer than {RepairSchedule.Limit.TotalSeconds} s");
        }
    }

    /// <summary>The next observation may succeed, so no failure may end the watch.</summary>
    private void TellFailure(Exception failure)
    {
        if (failure.Message != _failure)
        {
            HostingLog.NotSeen(logger, topology.Name, failure.Message);
        }

        _failure = failure.Message;
    }

    /// <summary>Once: the repair is tried again every few seconds, and mostly ends for the same reason.</summary>
    private void TellRefusal(string reason)
    {
        if (reason != _refusal)
        {
            _refusal = reason;
            HostingLog.NotRepaired(logger, topology.Name, reason);
        }
    }
}

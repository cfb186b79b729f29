using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Agents;
using RedisTopologies.Hosting.Control.Telemetry.Failovers;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary><content>Contains the members that observe the nodes' agents, and send them requests.</content></summary>
internal sealed partial class TopologyController
{
    /// <summary>
    /// The time after which a topology counts as formed although it isn't healthy, if all nodes respond. Its commands then work, so that
    /// an operator can end a wait.
    /// </summary>
    private static readonly TimeSpan FormationTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan FormationInterval = TimeSpan.FromMilliseconds(100);

    private readonly NodeAgents? _agents;

    /// <summary>Waits briefly until the sentinels list exactly the replicas that respond, as their agents make them do.</summary>
    public async Task WaitForSentinelsAsync(CancellationToken cancellationToken)
    {
        var start = _time.GetTimestamp();
        var query = RedisCommand.Create("SENTINEL", "REPLICAS", _plan.Resource.ServiceName ?? "");
        foreach (var sentinel in _plan.Sentinels)
        {
            while (_time.GetElapsedTime(start) < FormationTimeout
                && await QueryAsync(sentinel.Name, query, TopologyWatcher.Interval, cancellationToken).ConfigureAwait(false)
                    is { Reply: { } reply }
                && !reply.AsArray().Select(replica => replica.AsMap()["name"].AsString()).ToHashSet(StringComparer.Ordinal)
                    .SetEquals(Description!.Replicas.Select(replica => $"{replica}")))
            {
                await Observer.NextAsync(FormationInterval, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private NodeAgents ConnectAgents(AgentClient client)
    {
        string? GetState(string node) => _services.GetState(node)?.State?.Text;

        client.GetEarlierCopy = node => _state.EarlierRoles?.GetCopy(node);
        var monitor = new AgentMonitor(_plan, client, GetEndpoint, node => NodeStates.IsRunning(GetState(node)), _time);
        return new(client, monitor, new(_plan, client, monitor, Observer, _time)
        {
            GetEndpoint = GetEndpoint,
            GetName = GetName,
            HasExited = node => NodeStates.HasExited(GetState(node)),
            IsCut = (one, other) => PartitionCheck.IsCut(Faults.GetFaults(node: null), one, other),
        });
    }

    /// <summary>Waits until the agents have formed the topology.</summary>
    /// <exception cref="RedisAdministrationException">A node still doesn't respond after the timeout.</exception>
    private async Task WaitForAgentsAsync(CancellationToken cancellationToken)
    {
        var start = _time.GetTimestamp();
        while (true)
        {
            var servers = await Observer.Administrator.DescribeAsync(cancellationToken).ConfigureAwait(false);
            var observed = await _agents!.Monitor.InspectAsync(servers).ConfigureAwait(false);
            var isOverdue = _time.GetElapsedTime(start) > FormationTimeout;
            if (observed.Health == TopologyHealth.Healthy || (isOverdue && observed.Nodes.All(node => node.Role != NodeRole.Unknown)))
            {
                return;
            }

            if (isOverdue)
            {
                throw new RedisAdministrationException($"{observed.ProblemText}.");
            }

            await Task.Delay(FormationInterval, _time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Asks a primary to hand over its role before it's stopped, if a replica can take over.</summary>
    /// <remarks>The agent also does that on the stop signal, but the relay then can't hold the clients' requests.</remarks>
    private async Task HandOverBeforeStopAsync(string node, CancellationToken cancellationToken)
    {
        var observed = await PollAsync(cancellationToken).ConfigureAwait(false);
        if (observed.Masters is [var primary] && primary == GetEndpoint(node)
            && _agents!.Monitor.GetReplicas(observed).Any(one => one is { IsStopping: false, Copy: { IsLinked: true, Priority: > 0 } }))
        {
            await TryFailOverAsync(primary, successor: null, cancellationToken).ConfigureAwait(false);
        }
    }

    private Task<FailoverResult> RequestFailoverAsync(
        PromotionReason reason, string? node, Func<string?, CancellationToken, Task<FailoverResult>> request, CancellationToken token) =>
        ChangeMasterAsync<ITopologyAdministrator>(
            reason, node is null ? null : GetDataNodeEndpoint(node), _ => request(node, token), token);

    private TopologyWait? GetWait(TopologyDescription observed) => _agents is not null ? _agents.Monitor.Wait
        : _guard.GetAwaitedPrimaries(observed).Select(GetName).ToList() is [_, ..] primaries ? new(primaries)
        : null;

    /// <summary>Logs each wait that only a returning node or an operator can end.</summary>
    private async Task LogWaitsAsync(CancellationToken cancellationToken)
    {
        for (string? logged = null; ;)
        {
            var wait = GetWait(await Observer.NextAsync(Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false));
            var text = wait?.Describe(_plan.Name);
            if (text != logged && wait is { HasCurrentReplica: true })
            {
                HostingLog.WaitingForOperator(_logger, _plan.Name, wait.Names);
            }
            else if (text != logged && text is not null)
            {
                HostingLog.WaitingForPrimary(_logger, _plan.Name, text);
            }

            logged = text;
        }
    }

    private sealed record NodeAgents(AgentClient Client, AgentMonitor Monitor, AgentFailover Failover);
}

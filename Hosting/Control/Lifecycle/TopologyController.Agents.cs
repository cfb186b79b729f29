using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Agents;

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

    /// <summary>Gets the client for the nodes' agents. Every topology that can be resized has them.</summary>
    public AgentClient Agents => _agents!.Client;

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

            // A Raft group is healthy without the nodes that haven't joined it yet.
            var silent = _plan.Members.Where(
                member => !observed.Nodes.Any(node => node.Endpoint == GetEndpoint(member) && node.Role != NodeRole.Unknown)).ToList();
            if (silent is [] && (observed.Health == TopologyHealth.Healthy || isOverdue))
            {
                return;
            }

            if (isOverdue)
            {
                throw new RedisAdministrationException(
                    observed.Problems is [] ? $"{silent[0].Name} isn't responding." : $"{observed.ProblemText}.");
            }

            await Task.Delay(FormationInterval, _time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Logs each wait that only a returning node or an operator can end.</summary>
    private async Task LogWaitsAsync(CancellationToken cancellationToken)
    {
        for (string? logged = null; ;)
        {
            await Observer.NextAsync(Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false);
            var wait = _agents?.Monitor.Wait;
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

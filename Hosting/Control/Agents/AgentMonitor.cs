using System.Collections.Concurrent;
using NodeAgent.Core.Messages;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Agents;

/// <summary>Polls the agents of a topology, and adds what they know to each observation. This class is thread-safe.</summary>
/// <param name="plan">The plan of the topology.</param>
/// <param name="client">The client for the agents.</param>
/// <param name="getEndpoint">Returns the announced endpoint of a node's server.</param>
/// <param name="isRunning">Returns whether the orchestrator is running a node.</param>
/// <param name="time">The time provider.</param>
internal sealed class AgentMonitor(
    TopologyPlan plan, AgentClient client, Func<string, RedisEndpoint> getEndpoint, Func<string, bool> isRunning, TimeProvider time)
{
    /// <summary>The time for which a poll waits for the agents. It's the same as for the servers.</summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>The time for which a status counts, so that an agent on a busy machine can miss a poll.</summary>
    private static readonly TimeSpan StatusMaxAge = TimeSpan.FromSeconds(4);

    /// <summary>The time that a wait must last to be reported. An election can wait briefly for a slow node.</summary>
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(750);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<string, (NodeStatus Status, long Time)> _latest = new(StringComparer.Ordinal);

    /// <summary>The newest term that has accepted writes. A primary of an earlier term has been replaced, but may not know it.</summary>
    private Term? _newest;
    private long? _waitingSince;

    /// <summary>Gets what the topology was waiting for in the last observation, or null.</summary>
    public TopologyWait? Wait { get; private set; }

    /// <summary>Returns a node's status if it's recent.</summary>
    public NodeStatus? this[string node] =>
        _latest.TryGetValue(node, out var latest) && time.GetElapsedTime(latest.Time) < StatusMaxAge ? latest.Status : null;

    /// <summary>Returns the replicas that responded in an observation, starting with the best copy.</summary>
    public IEnumerable<NodeStatus> GetReplicas(TopologyDescription observed) => GetResponding(observed)
        .Where(agent => agent.Copy is { State: CopyState.Standby })
        .OrderByDescending(agent => agent.Copy!.Priority > 0)
        .ThenByDescending(agent => agent.Copy!.IsSaved)
        .ThenByDescending(agent => agent.Copy!.Position);

    /// <summary>Polls the agents, and returns the observation with their view of the primary and their problems.</summary>
    public async Task<TopologyDescription> InspectAsync(TopologyDescription observed)
    {
        // An agent also needs the shape while its server is down, but only the others can be expected to reply.
        var polls = plan.Nodes.Select(node => node.Name).Where(isRunning).ToLookup(node => IsResponding(observed, node), PollAsync);
        await Task.WhenAll(polls[true]).WaitAsync(ReplyTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
        {
            var agents = GetResponding(observed).ToDictionary(agent => getEndpoint(agent.Name));
            var primaries = plan.Resource.PersistsRoles ? observed.Masters : FindPrimary(observed, agents) is { } only ? [only] : [];
            var wait = primaries.Count < plan.Membership.Masters ? FindWait(observed) : null;
            _waitingSince = wait is null ? null : _waitingSince ?? time.GetTimestamp();
            Wait = _waitingSince is { } since && (plan.Resource.NeedsOperator || time.GetElapsedTime(since) > MinWait) ? wait : null;
            return new AgentHealth(agents, primaries, plan.Resource).Apply(
                observed, Wait?.Describe(plan.Name), node => plan.DataNodes.Any(one => one.Name == node) ? getEndpoint(node) : null);
        }
    }

    private async Task PollAsync(string node)
    {
        var start = time.GetTimestamp();
        if (await client.AskAsync(node).ConfigureAwait(false) is { } status)
        {
            _latest.AddOrUpdate(node, (status, start), (_, known) => known.Time > start ? known : (status, start));
        }
    }

    private bool IsResponding(TopologyDescription observed, string node) =>
        getEndpoint(node) is var endpoint && observed.Nodes.Any(one => one.Endpoint == endpoint && one.Role != NodeRole.Unknown);

    private IEnumerable<NodeStatus> GetResponding(TopologyDescription observed) =>
        plan.Members.Where(node => IsResponding(observed, node.Name)).Select(node => this[node.Name]).OfType<NodeStatus>();

    /// <summary>Returns the primary of a topology whose servers don't agree on one by themselves, or null if it has none.</summary>
    private RedisEndpoint? FindPrimary(TopologyDescription observed, Dictionary<RedisEndpoint, NodeStatus> agents)
    {
        _newest = agents.Values.Where(agent => agent.Copy is { IsOpen: true }).Select(agent => agent.Copy!.Term).Append(_newest)
            .MaxBy(term => term?.Start.Epoch);

        // A primary whose agent doesn't reply keeps its role, because its server still accepts writes.
        return _newest is { Primary: var name } && getEndpoint(name) is var endpoint
            && observed.Nodes.Any(node => node.Endpoint == endpoint && node.Role == NodeRole.Master)
            && (!agents.TryGetValue(endpoint, out var agent) || agent.Copy is { State: CopyState.Unresponsive }
                || agent.Copy?.Term?.Id == _newest.Id)
            ? endpoint
            : null;
    }

    private TopologyWait? FindWait(TopologyDescription observed) =>
        GetReplicas(observed).FirstOrDefault(agent => agent.Copy!.Wait is not null)?.Copy is { Wait: { } wait } copy
        && wait.Nodes.Where(node => plan.DataNodes.Any(one => one.Name == node) && !IsResponding(observed, node)).ToList() is [_, ..] nodes
            ? new(copy.Source is { } source && nodes.Contains(source) ? [source] : nodes, plan.Resource.NeedsOperator && copy.SawExit)
            : null;
}

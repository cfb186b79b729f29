using NodeAgent.Core.Messages;
using NodeAgent.Core.Settings;
using RedisLib;
using RedisLib.Administration;

namespace RedisTopologies.Hosting.Control.Agents;

/// <summary>Combines what the servers of a topology report with what their agents know. This type performs no I/O.</summary>
/// <param name="agents">The status of each agent that has replied, keyed by its server's endpoint.</param>
/// <param name="primaries">The confirmed primary of each shard that has one.</param>
/// <param name="topology">The topology.</param>
internal sealed class AgentHealth(
    IReadOnlyDictionary<RedisEndpoint, NodeStatus> agents, IReadOnlyList<RedisEndpoint> primaries, RedisTopologyResource topology)
{
    /// <summary>The end of the problem text of a node that can be demoted.</summary>
    public const string DemoteRemedy = "Run the 'demote' command on it to make it a replica, which discards the writes that only it has";

    /// <summary>Merges the agents' reports into the observed topology.</summary>
    /// <param name="observed">What the servers have reported.</param>
    /// <param name="wait">The text that says what the topology is waiting for, or null.</param>
    /// <param name="findNode">Returns the endpoint of a node, or null if there is no node with that name.</param>
    /// <remarks>A node counts as a primary only if the agents confirm it. The problems that the agents report are included.</remarks>
    public TopologyDescription Apply(TopologyDescription observed, string? wait, Func<string, RedisEndpoint?> findNode)
    {
        var nodes = observed.Nodes.Select(node => node with
        {
            Problem = FindProblem(node),
            MasterEndpoint = node.MasterEndpoint != AgentSettings.Nowhere ? node.MasterEndpoint
                : agents.GetValueOrDefault(node.Endpoint)?.Copy?.Source is { } source && findNode(source) != node.Endpoint
                    ? findNode(source)
                : null,
        }).ToList();
        var general = observed.Problems.Except(observed.Nodes.Select(node => node.Problem).OfType<string>());
        string[] problems = [.. general.Prepend(wait).Concat(nodes.Select(node => node.Problem)).OfType<string>()];
        var isWritable = primaries is [_, ..] && primaries.All(primary => agents.GetValueOrDefault(primary)?.Copy is not { IsOpen: false });
        return observed with
        {
            Health = !isWritable || observed.Health == TopologyHealth.Unhealthy ? TopologyHealth.Unhealthy
                : problems.Length > 0 ? TopologyHealth.Degraded
                : TopologyHealth.Healthy,
            Problems = problems,
            Masters = primaries,
            Nodes = nodes,
        };
    }

    private string? FindProblem(NodeDescription node)
    {
        var agent = agents.GetValueOrDefault(node.Endpoint);
        var own = agent is null ? "its agent isn't responding" : agent.Problem?.TrimEnd('.');
        var problem = own is null ? null : $"{node.Endpoint}: {own}";
        var (primary, canDemote) = (primaries is [var only] ? only : (RedisEndpoint?)null, topology.NeedsOperator);
        return node.Role switch
        {
            NodeRole.Unknown => node.Problem,

            // For sentinels and Raft nodes, prefer the observed problem. The observer compares all nodes, but an agent doesn't.
            _ when node.Role == NodeRole.Sentinel || node.Raft is not null => node.Problem ?? problem,
            NodeRole.Master when topology.PersistsRoles => problem ?? node.Problem,
            NodeRole.Master when node.Endpoint == primary => problem,
            NodeRole.Master when primary is not null && canDemote =>
                $"{node.Endpoint}: reports that it is the primary, but so does {primary}. {DemoteRemedy}",
            NodeRole.Master when primary is not null => $"{node.Endpoint}: has been replaced by {primary}, and will become a replica",
            NodeRole.Master => problem ?? $"{node.Endpoint}: was replaced, so its data is outdated. Start or resume the promoted node",
            NodeRole.Replica when agent?.Copy is { HasDiverged: true } && primary is not null && canDemote =>
                $"{node.Endpoint}: was a second primary, and may have writes that {primary} lacks. {DemoteRemedy}",
            _ => problem ?? node.Problem,
        };
    }
}

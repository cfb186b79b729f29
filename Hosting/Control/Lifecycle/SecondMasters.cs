using RedisLib.Administration;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Describes second masters in a topology where only an operator can demote them.</summary>
internal static class SecondMasters
{
    /// <summary>The end of the problem text of a node that can be demoted.</summary>
    public const string Remedy = "Run the 'demote' command on it to make it a replica, which discards the writes that only it has";

    /// <summary>Returns the nodes that report the master role although another node is the master.</summary>
    public static IEnumerable<NodeDescription> Find(TopologyDescription observed) =>
        observed.Nodes.Where(node => node.Role == NodeRole.Master && observed.Masters is [var master] && node.Endpoint != master);

    /// <summary>Replaces the problem of each second master with one that refers to the demote command.</summary>
    public static TopologyDescription AddRemedy(TopologyDescription observed) => Find(observed).Aggregate(observed, (result, second) =>
    {
        var problem = $"{second.Endpoint}: reports that it is the primary, but so does {observed.Masters[0]}. {Remedy}";
        return result with
        {
            Problems = [.. result.Problems.Select(one => one == second.Problem ? problem : one)],
            Nodes = [.. result.Nodes.Select(node => node.Endpoint == second.Endpoint ? node with { Problem = problem } : node)],
        };
    });
}

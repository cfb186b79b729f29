using RedisLib.Administration;
using RedisLib.Administration.Replication;

namespace RedisLib.Modes.Cluster;

/// <summary>Contains the cluster state and replication role that one cluster node reported.</summary>
/// <param name="Endpoint">The endpoint that was queried.</param>
/// <param name="Info">The CLUSTER INFO fields, or an empty dictionary if the cluster state query failed.</param>
/// <param name="Nodes">The CLUSTER NODES entries, or an empty list if the cluster state query failed.</param>
/// <param name="Role">The node's replication role, or null if the role query failed.</param>
/// <param name="Error">The error if either query failed, or null if both succeeded.</param>
internal sealed partial record ClusterNodeReport(
    RedisEndpoint Endpoint, IReadOnlyDictionary<string, string> Info, IReadOnlyList<ClusterNode> Nodes, RoleReply? Role, string? Error)
{
    public static RedisCommand InfoCommand { get; } = RedisCommand.Create("CLUSTER", "INFO");

    /// <summary>Gets the node's own entry in CLUSTER NODES, or null if the query failed.</summary>
    public ClusterNode? Myself => Nodes.FirstOrDefault(node => node.Flags.Contains("myself"));

    /// <summary>Gets the slots that the node claims.</summary>
    public IEnumerable<int> Slots => Myself?.Slots.SelectMany(range => Enumerable.Range(range.First, range.Count)) ?? [];

    /// <summary>Gets the number of slots that the node claims.</summary>
    public int SlotCount => Myself?.Slots.Sum(range => range.Count) ?? 0;

    /// <summary>Gets a value indicating whether the node reports <c>cluster_state:ok</c>.</summary>
    public bool IsStateOk => Info.TryGetValue("cluster_state", out var state) && state == "ok";

    /// <summary>Gets the highest epoch that the node has seen.</summary>
    public long CurrentEpoch => Info.GetNumber("cluster_current_epoch");

    /// <summary>Returns whether <paramref name="masters"/> is more than half of the slot owners that this node knows.</summary>
    public bool IsMajority(int masters) => masters > Nodes.Count(node => node.Slots.Count > 0) / 2;
}

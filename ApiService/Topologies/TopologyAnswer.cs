using System.Text.Json.Serialization;
using ApiService.Clients;
using RedisLib;
using RedisLib.Administration;

namespace ApiService.Topologies;

/// <summary>The current state of a configured topology.</summary>
/// <param name="Name">The connection name.</param>
/// <param name="Mode">The topology's mode, such as <c>sentinel</c>.</param>
/// <param name="IsDefault">Whether this topology serves the routes that don't specify a mode.</param>
/// <param name="Health"><c>Healthy</c>, <c>Degraded</c> or <c>Unhealthy</c>.</param>
/// <param name="Problems">The reasons why the topology is not healthy.</param>
/// <param name="Masters">The primaries that accept writes. A cluster has one per shard, and other modes have one.</param>
/// <param name="Replicas">The replicas of those primaries.</param>
/// <param name="Nodes">All nodes in the topology.</param>
/// <param name="Client">The client library used, <c>RedisLib</c> or <c>StackExchange</c>.</param>
internal sealed record TopologyAnswer(
    string Name,
    string Mode,
    bool IsDefault,
    string Health,
    IReadOnlyList<string> Problems,
    IReadOnlyList<RedisEndpoint> Masters,
    IReadOnlyList<RedisEndpoint> Replicas,
    IReadOnlyList<NodeAnswer> Nodes,
    string Client)
{
    public static TopologyAnswer From(IRedisConnection connection, TopologyDescription description, bool isDefault) => new(
        connection.Name,
        ModeNames.Of(connection.Mode),
        isDefault,
        description.Health.ToString(),
        description.Problems,
        description.Masters,
        description.Replicas,
        [.. description.Nodes.Select(NodeAnswer.From)],
        connection.ClientName());
}

/// <summary>The state of a node, as reported by the node itself.</summary>
/// <param name="Endpoint">The address of the node.</param>
/// <param name="Role"><c>master</c>, <c>replica</c>, <c>sentinel</c>, or <c>unknown</c> if the node doesn't respond.</param>
/// <param name="Master">For a replica, its primary. For a sentinel, the primary that it reports.</param>
/// <param name="Slots">In a cluster, the hash slot ranges served by the node or its primary.</param>
/// <param name="Problem">A description of the node's error, or null if there is none.</param>
/// <param name="Raft">The node's Raft state. Omitted in other modes and when the node doesn't respond.</param>
internal sealed record NodeAnswer(
    RedisEndpoint Endpoint,
    string Role,
    RedisEndpoint? Master,
    IReadOnlyList<string> Slots,
    string? Problem,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] RaftMemberState? Raft)
{
    public static NodeAnswer From(NodeDescription node) => new(
        node.Endpoint, GetRoleName(node.Role), node.MasterEndpoint, [.. node.Slots.Select(range => range.ToString())], node.Problem,
        node.Raft);

    /// <summary>Returns the name of a role in lowercase, following the Redis convention.</summary>
    private static string GetRoleName(NodeRole role) => role switch
    {
        NodeRole.Master => "master",
        NodeRole.Replica => "replica",
        NodeRole.Sentinel => "sentinel",
        _ => "unknown",
    };
}

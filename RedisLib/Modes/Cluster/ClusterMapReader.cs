using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

/// <summary>Represents one node's view of the cluster's slot assignments.</summary>
/// <param name="Claims">The slot ranges with their masters and configuration epochs.</param>
/// <param name="Nodes">The cluster nodes that this node knows about.</param>
/// <param name="Error">The error if the query failed; otherwise, null.</param>
internal sealed record ClusterMapResponse(IReadOnlyList<SlotClaim> Claims, IReadOnlyList<ClusterNode> Nodes, string? Error)
{
    /// <summary>Gets a value indicating whether the responding node reports that it is a master with assigned slots.</summary>
    public bool IsFromMaster => Nodes.Any(node => node.Flags.Contains("myself") && node.Flags.Contains("master") && node.Slots.Count > 0);
}

/// <summary>
/// Reads the slot map from cluster nodes. CLUSTER SLOTS provides the client addresses, and CLUSTER NODES provides the configuration epochs.
/// </summary>
internal static class ClusterMapReader
{
    private static readonly RedisCommand[] Queries = [RedisCommand.Create("CLUSTER", "SLOTS"), ClusterNodesReply.Command];

    /// <summary>Queries the specified nodes for their slot maps in parallel.</summary>
    public static async Task<IReadOnlyList<ClusterMapResponse>> ReadAsync(
        IEnumerable<NodeConnection> nodes, TimeSpan timeout, CancellationToken cancellationToken) =>
        await NodeQuery.RunAsync(nodes, Queries, Create, timeout, cancellationToken).ConfigureAwait(false);

    /// <summary>
    /// Returns all cluster nodes, including failed ones. If the cluster announces host names, only the nodes in the slot map are returned,
    /// because the IP addresses in CLUSTER NODES may be unreachable from the client.
    /// </summary>
    public static IReadOnlyList<RedisEndpoint> GetKnownNodes(SlotMap map, IReadOnlyList<ClusterMapResponse> responses)
    {
        var announced = responses.SelectMany(response => response.Nodes)
            .Where(node => !node.Flags.Contains("handshake"))
            .Select(node => node.Endpoint)
            .OfType<RedisEndpoint>()
            .ToHashSet();
        var mapped = map.Nodes.ToList();
        return mapped.TrueForAll(announced.Contains) ? [.. mapped, .. announced.Except(mapped)] : mapped;
    }

    /// <summary>
    /// Returns the slot claims, adding new replicas that appear only in CLUSTER NODES. CLUSTER SLOTS omits a replica until its nonzero
    /// replication offset has been gossiped, which can take more than ten seconds in a new, empty cluster.
    /// </summary>
    public static IReadOnlyList<SlotClaim> WithNewReplicas(IReadOnlyList<ClusterMapResponse> responses)
    {
        var claims = responses.SelectMany(response => response.Claims).ToList();
        var mapped = claims.SelectMany(claim => claim.Shard.Replicas.Prepend(claim.Shard.Master)).ToHashSet();
        var leftOut = new Dictionary<RedisEndpoint, RedisEndpoint>();
        foreach (var nodes in responses.Select(response => response.Nodes))
        {
            foreach (var replica in nodes.Where(node => node is { MasterId: not null, Endpoint: not null } && !node.Flags.Any(IsUnusable)))
            {
                var master = nodes.FirstOrDefault(node => node.Id == replica.MasterId)?.Endpoint;
                if (master is { } endpoint && mapped.Contains(endpoint) && !mapped.Contains(replica.Endpoint!.Value))
                {
                    leftOut[replica.Endpoint.Value] = endpoint;
                }
            }
        }

        var fresh = leftOut.ToLookup(replica => replica.Value, replica => replica.Key);
        return
        [
            .. claims.Select(
                claim => claim with { Shard = claim.Shard with { Replicas = [.. claim.Shard.Replicas.Union(fresh[claim.Shard.Master])] } }),
        ];
    }

    private static bool IsUnusable(string flag) => flag is "fail" or "fail?" or "handshake" or "noaddr";

    private static ClusterMapResponse Create(RedisEndpoint endpoint, NodeResponse response)
    {
        if (response.Error is { } problem)
        {
            return new ClusterMapResponse([], [], problem);
        }

        var nodes = ClusterNodesReply.Parse(response.Replies[1].AsString(), endpoint);
        var epochs = nodes.ToDictionary(known => known.Id, known => known.ConfigEpoch, StringComparer.Ordinal);
        return new ClusterMapResponse(
            [.. ClusterSlotsReply.Parse(response.Replies[0], endpoint, id => epochs.GetValueOrDefault(id))], nodes, null);
    }
}

using RedisLib;
using RedisLib.Administration;

namespace ApiService.Cluster;

/// <summary>A cluster node, as reported by CLUSTER NODES.</summary>
/// <param name="Id">The node ID, as 40 hexadecimal digits.</param>
/// <param name="Endpoint">The address that clients connect to, or null if the cluster has no address for the node.</param>
/// <param name="BusPort">The cluster bus port.</param>
/// <param name="Flags">The node flags, such as <c>master</c>, <c>slave</c>, <c>myself</c>, <c>fail?</c> and <c>fail</c>.</param>
/// <param name="MasterId">The ID of the node's primary, or null if the node is not a replica.</param>
/// <param name="ConfigEpoch">The configuration epoch of the node, or of its primary if it is a replica.</param>
/// <param name="IsLinkConnected">Whether the queried node is connected to this node.</param>
/// <param name="Slots">The hash slot ranges that the node serves, such as <c>0-5460</c>.</param>
/// <param name="Client">The client library used, <c>RedisLib</c> or <c>StackExchange</c>.</param>
internal sealed record ClusterNodeAnswer(
    string Id,
    RedisEndpoint? Endpoint,
    int BusPort,
    IReadOnlyList<string> Flags,
    string? MasterId,
    long ConfigEpoch,
    bool IsLinkConnected,
    IReadOnlyList<string> Slots,
    string Client)
{
    public static ClusterNodeAnswer From(ClusterNode node, string client) => new(
        node.Id,
        node.Endpoint,
        node.BusPort,
        node.Flags,
        node.MasterId,
        node.ConfigEpoch,
        node.IsLinkConnected,
        [.. node.Slots.Select(range => range.ToString())],
        client);
}

using RedisLib.Resp;

namespace RedisLib.Slots;

/// <summary>Parses the reply to CLUSTER SLOTS (https://redis.io/docs/latest/commands/cluster-slots/).</summary>
internal static class ClusterSlotsReply
{
    /// <summary>Parses the slot assignments that one node reported.</summary>
    /// <param name="reply">
    /// The reply, in the form <c>[[0, 5460, [host, port, id, ...], [host, port, id, ...]], ...]</c>. Each item lists the first slot, the
    /// last slot, the master, and the replicas.
    /// </param>
    /// <param name="source">The node that sent the reply. Its host is used for entries with an empty host.</param>
    /// <param name="getConfigEpoch">Returns the configuration epoch of the master with the specified node ID.</param>
    public static IEnumerable<SlotClaim> Parse(RespValue reply, RedisEndpoint source, Func<string, long> getConfigEpoch)
    {
        foreach (var range in reply.AsArray())
        {
            var fields = range.AsArray();
            var slots = new SlotRange((int)fields[0].AsInt64(), (int)fields[1].AsInt64());
            var nodes = fields.Skip(2).Select(node => ParseNode(node, source)).ToArray();
            if (nodes is [{ Endpoint: { } master } first, .. var replicas])
            {
                var shard = new ClusterShard(master, [.. replicas.Select(replica => replica.Endpoint).OfType<RedisEndpoint>()]);
                yield return new SlotClaim(slots, getConfigEpoch(first.Id), shard);
            }
        }
    }

    private static (RedisEndpoint? Endpoint, string Id) ParseNode(RespValue node, RedisEndpoint source)
    {
        var fields = node.AsArray();
        var host = fields[0].IsNull ? "" : fields[0].AsString();
        var port = (int)fields[1].AsInt64();
        var id = fields.Count > 2 ? fields[2].AsString() : "";

        // A host of "?" means that the cluster uses host names but this node hasn't announced one. Use the IP address from its metadata.
        host = host is "?" && fields.Count > 3 && fields[3].AsMap().TryGetValue("ip", out var address) ? address.AsString() : host;
        RedisEndpoint? endpoint = host is "?" || port is < 1 or > 65535
            ? null
            : new RedisEndpoint(host.Length == 0 ? source.Host : host, port);
        return (endpoint, id);
    }
}

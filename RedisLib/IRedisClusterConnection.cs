using RedisLib.Administration;

namespace RedisLib;

/// <summary>A connection to a Redis Cluster, with all that <see cref="IRedisConnection"/> offers and more.</summary>
public interface IRedisClusterConnection : IRedisConnection
{
    /// <summary>Writes <paramref name="count"/> keys of test data, pipelined to all masters at once.</summary>
    /// <param name="count">The number of keys, at least 1.</param>
    /// <param name="cancellationToken">Ends the fill; keys that were sent stay written.</param>
    ValueTask<FillResult> FillAsync(int count, CancellationToken cancellationToken = default);

    /// <summary>The fields of CLUSTER INFO of one node, in the order in which it names them.</summary>
    ValueTask<IReadOnlyDictionary<string, string>> ClusterInfoAsync(CancellationToken cancellationToken = default);

    /// <summary>The lines of CLUSTER NODES of one node.</summary>
    ValueTask<IReadOnlyList<ClusterNode>> ClusterNodesAsync(CancellationToken cancellationToken = default);
}

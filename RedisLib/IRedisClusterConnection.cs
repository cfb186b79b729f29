using RedisLib.Administration;

namespace RedisLib;

/// <summary>Represents a connection to a Redis Cluster. Extends <see cref="IRedisConnection"/> with cluster-specific operations.</summary>
public interface IRedisClusterConnection : IRedisConnection
{
    /// <summary>Writes <paramref name="count"/> keys of test data, pipelining the writes to all masters in parallel.</summary>
    /// <param name="count">The number of keys to write. Must be at least 1.</param>
    /// <param name="cancellationToken">A token to cancel the operation. Keys that were already sent are not removed.</param>
    ValueTask<FillResult> FillAsync(int count, CancellationToken cancellationToken = default);

    /// <summary>Runs <c>CLUSTER INFO</c> on one node and returns the fields in the order the node reported them.</summary>
    ValueTask<IReadOnlyDictionary<string, string>> ClusterInfoAsync(CancellationToken cancellationToken = default);

    /// <summary>Runs <c>CLUSTER NODES</c> on one node and returns the parsed entries.</summary>
    ValueTask<IReadOnlyList<ClusterNode>> ClusterNodesAsync(CancellationToken cancellationToken = default);
}

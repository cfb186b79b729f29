using System.Collections.Concurrent;
using System.Text;
using RedisLib;
using RedisLib.Administration;
using StackExchange.Redis;

namespace ApiService.Clients;

/// <summary>A connection to a Redis Cluster that uses StackExchange.Redis.</summary>
internal sealed class StackExchangeClusterConnection(RedisOptions options, StackExchangeExecutor calls, IRedisConnection observer)
    : StackExchangeConnection(options, calls, observer), IRedisClusterConnection
{
    /// <summary>
    /// The maximum number of concurrent writes when filling the cluster with test data. This is enough to keep several masters busy without
    /// causing timeouts.
    /// </summary>
    private const int MaxInFlight = 512;

    /// <summary>The value written to each test key. Its size is typical of a small cached object.</summary>
    private static readonly byte[] FillValue = Encoding.ASCII.GetBytes(new string('x', 64));

    public async ValueTask<FillResult> FillAsync(int count, CancellationToken cancellationToken = default)
    {
        var counts = new ConcurrentDictionary<RedisEndpoint, int>();
        var writes = new ParallelOptions { MaxDegreeOfParallelism = MaxInFlight, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, count, writes, async (i, cancelled) =>
        {
            var write = await WriteAsync($"fill:{i}", FillValue, cancelled);
            counts.AddOrUpdate(write.ServedBy, 1, static (_, sum) => sum + 1);
        });
        var slots = (await ClusterNodesAsync(cancellationToken))
            .Where(node => node.Endpoint is not null)
            .ToDictionary(node => node.Endpoint!.Value, node => node.Slots);
        return new FillResult(count, [.. counts
            .Select(master => new MasterFill(master.Key, slots.GetValueOrDefault(master.Key, []), master.Value))
            .OrderBy(master => master.Slots is [var first, ..] ? first.First : int.MaxValue)]);
    }

    public async ValueTask<IReadOnlyDictionary<string, string>> ClusterInfoAsync(CancellationToken cancellationToken = default)
    {
        var (info, _) = await QueryClusterAsync("INFO", cancellationToken);

        // Each line has the form name:value, such as cluster_state:ok.
        return new OrderedDictionary<string, string>(info
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(line => line.Split(':', 2))
            .Select(field => KeyValuePair.Create(field[0], field[1])));
    }

    public async ValueTask<IReadOnlyList<RedisLib.Administration.ClusterNode>> ClusterNodesAsync(
        CancellationToken cancellationToken = default)
    {
        var (nodes, queried) = await QueryClusterAsync("NODES", cancellationToken);
        return ClusterNodesReply.Parse(nodes, queried);
    }

    protected override (RedisEndpoint? Master, RedisEndpoint? Replica, int ReplicaCount) GetRoles(string? key)
    {
        // Skip disconnected servers, because their cached cluster configuration may be stale.
        var map = Calls.Servers.Where(server => server.IsConnected)
            .Select(server => server.ClusterConfiguration)
            .FirstOrDefault(map => map is not null);
        var master = key is null ? map?.GetBySlot(0) : map?.GetBySlot((RedisKey)key);
        var replicas = master?.Children ?? [];
        return (
            StackExchangeExecutor.ToEndpoint(master?.EndPoint),
            replicas is [var first, ..] ? StackExchangeExecutor.ToEndpoint(first.EndPoint) : null,
            replicas.Count);
    }

    /// <summary>
    /// Returns <see langword="true"/> if the node is not the key's master. During slot migration, only the master can redirect a read for a
    /// key that has already moved.
    /// </summary>
    protected override bool MayBeMissingKey(string key, RedisEndpoint node) => GetRoles(key).Master != node;

    private async Task<(string Text, RedisEndpoint Node)> QueryClusterAsync(string subcommand, CancellationToken cancellationToken)
    {
        var (reply, node) =
            await Calls.RunAsync("CLUSTER", isWrite: false, redis => redis.ExecuteAsync("CLUSTER", subcommand), cancellationToken);
        return (StackExchangeReplies.Convert(reply).AsString(), node);
    }
}

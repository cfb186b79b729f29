using System.Collections.Concurrent;
using System.Text;
using RedisLib;
using RedisLib.Administration;
using StackExchange.Redis;

namespace ApiService.Clients;

/// <summary>A cluster through StackExchange.Redis.</summary>
internal sealed class StackExchangeClusterConnection(RedisOptions options, StackExchangeCalls calls, IRedisConnection observer)
    : StackExchangeConnection(options, calls, observer), IRedisClusterConnection
{
    /// <summary>Writes of a fill in flight at a time: enough to keep several masters busy, and few enough to answer in time.</summary>
    private const int MaxInFlight = 512;

    /// <summary>The value that a fill writes under each key, of the size of a small cached object.</summary>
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
        var (info, _) = await AskAsync("INFO", cancellationToken);

        // cluster_state:ok
        return new OrderedDictionary<string, string>(info
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(line => line.Split(':', 2))
            .Select(field => KeyValuePair.Create(field[0], field[1])));
    }

    public async ValueTask<IReadOnlyList<RedisLib.Administration.ClusterNode>> ClusterNodesAsync(
        CancellationToken cancellationToken = default)
    {
        var (nodes, asked) = await AskAsync("NODES", cancellationToken);
        return ClusterNodesReply.Parse(nodes, asked);
    }

    protected override (RedisEndpoint? Master, RedisEndpoint? Replica, int ReplicaCount) RolesOf(string? key)
    {
        // A server that is gone leaves the map that it had.
        var map = Calls.Servers.Where(server => server.IsConnected)
            .Select(server => server.ClusterConfiguration)
            .FirstOrDefault(map => map is not null);
        var master = key is null ? map?.GetBySlot(0) : map?.GetBySlot((RedisKey)key);
        var replicas = master?.Children ?? [];
        return (
            StackExchangeCalls.ToEndpoint(master?.EndPoint),
            replicas is [var first, ..] ? StackExchangeCalls.ToEndpoint(first.EndPoint) : null,
            replicas.Count);
    }

    /// <summary>While a slot moves, only its master knows where a key is that it has no more.</summary>
    protected override bool MayLack(string key, RedisEndpoint node) => RolesOf(key).Master != node;

    private async Task<(string Text, RedisEndpoint Node)> AskAsync(string what, CancellationToken cancellationToken)
    {
        var (reply, node) =
            await Calls.RunAsync("CLUSTER", isWrite: false, redis => redis.ExecuteAsync("CLUSTER", what), cancellationToken);
        return ((string)reply!, node);
    }
}

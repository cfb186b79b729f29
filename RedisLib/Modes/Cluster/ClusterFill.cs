using System.Collections.Concurrent;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

/// <summary>Fills a cluster with test keys named <c>fill:0</c>, <c>fill:1</c>, and so on, which hash across all slots.</summary>
internal static class ClusterFill
{
    /// <summary>The maximum number of concurrent writes. It is enough to keep several masters busy without causing timeouts.</summary>
    private const int MaxInFlight = 512;

    /// <summary>The size of each value in bytes, which is typical of a small cached object.</summary>
    private const int ValueBytes = 64;

    /// <summary>Writes the test keys and returns the number of keys written to each master. Stops at the first failed write.</summary>
    public static async ValueTask<FillResult> RunAsync(
        IRedisConnection connection, int count, Func<SlotMap> map, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        var value = new byte[ValueBytes];
        Array.Fill(value, (byte)'x');
        var counts = new ConcurrentDictionary<RedisEndpoint, int>();
        var writes = new ParallelOptions { MaxDegreeOfParallelism = MaxInFlight, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, count, writes, async (i, cancelled) =>
        {
            var result = await connection.WriteAsync($"fill:{i}", value, cancelled).ConfigureAwait(false);
            counts.AddOrUpdate(result.ServedBy, 1, static (_, sum) => sum + 1);
        }).ConfigureAwait(false);
        var shards = map();
        return new FillResult(count, [.. counts
            .Select(master => new MasterFill(master.Key, GetSlots(shards, master.Key), master.Value))
            .OrderBy(master => master.Slots.Count > 0 ? master.Slots[0].First : HashSlot.Count)]);
    }

    private static IReadOnlyList<SlotRange> GetSlots(SlotMap map, RedisEndpoint master) =>
        map.Shards.FirstOrDefault(shard => shard.Master == master) is { } shard ? map.GetSlots(shard) : [];
}

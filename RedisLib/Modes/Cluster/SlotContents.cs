using System.Text;
using RedisLib.Resp;

namespace RedisLib.Modes.Cluster;

/// <summary>Represents a key and the memory that it uses.</summary>
internal readonly record struct SizedKey(byte[] Name, long Bytes)
{
    /// <summary>The maximum number of bytes of a name that a message shows.</summary>
    private const int MaxShownBytes = 100;

    public override string ToString() =>
        $"'{Encoding.UTF8.GetString(Name.AsSpan(0, Math.Min(Name.Length, MaxShownBytes)))}' ({NodeUsage.Format(Bytes)})";
}

/// <summary>Describes the keys that a node has in a slot.</summary>
/// <param name="Slot">The slot number.</param>
/// <param name="Bytes">The memory that all of the keys use.</param>
/// <param name="Keys">Up to <see cref="MaxListedKeys"/> keys, starting with the largest.</param>
/// <param name="IsEstimate">Whether the node doesn't allow <c>MEMORY USAGE</c>, so that every key has the node's average size.</param>
internal sealed record SlotContents(int Slot, long Bytes, IReadOnlyList<SizedKey> Keys, bool IsEstimate = false)
{
    /// <summary>
    /// The maximum number of keys that are listed at once, because replies count toward the node's memory limit. The size of a slot that
    /// has more keys is extrapolated.
    /// </summary>
    public const int MaxListedKeys = 5000;

    /// <summary>The number of elements that <c>MEMORY USAGE</c> samples. Reading all of a large key would block the node.</summary>
    private const int Samples = 10_000;

    /// <summary>The memory per key that <c>MEMORY USAGE</c> omits: its hash table buckets and its expiration entry.</summary>
    private const int KeyOverheadBytes = 32;

    private static readonly RedisCommand Asking = RedisCommand.Create("ASKING");

    public long LargestKeyBytes => Keys is [var largest, ..] ? largest.Bytes : 0;

    /// <summary>Measures slots.</summary>
    /// <param name="nodes">The connections.</param>
    /// <param name="node">The node that owns or imports the slots.</param>
    /// <param name="slots">The slots.</param>
    /// <param name="keptKeys">The number of keys per slot to return.</param>
    public static async Task<List<SlotContents>> ReadAsync(
        IReshardNodes nodes, ClusterNodeReport node, IReadOnlyList<int> slots, int keptKeys = MaxListedKeys)
    {
        var counts = await CountAsync(nodes, node, slots).ConfigureAwait(false);
        List<SlotContents> contents = [];
        foreach (var group in slots.Zip(counts).ChunkBySize(slot => slot.Second, MaxListedKeys, MaxListedKeys))
        {
            var lists = await nodes.RunAsync(
                node, group.Select(slot => RedisCommand.Create("CLUSTER", "GETKEYSINSLOT", slot.First, MaxListedKeys)))
                .ConfigureAwait(false);
            var isImported = !ClusterPlan.Owns(node.Myself!, group[0].First);
            var sizes = await MeasureAsync(nodes, node, lists.SelectMany(list => list.AsArray()), isImported).ConfigureAwait(false);
            long? average = sizes.Any(size => size.IsUnavailable())
                ? (await NodeUsage.ReadAsync(nodes, node).ConfigureAwait(false)).AverageKeyBytes
                : null;
            foreach (var ((slot, count), list) in group.Zip(lists))
            {
                // A key that was deleted in the meantime has a null reply or, if the slot is open, a redirection.
                var keys = list.AsArray().Select(key => new SizedKey(
                    key.AsBytes(),
                    sizes.Dequeue() is { Type: RespType.Integer } size ? size.AsInt64() + KeyOverheadBytes : average ?? 0))
                    .OrderByDescending(key => key.Bytes).ToList();
                var scale = keys.Count < MaxListedKeys ? 1 : Math.Max(1, (double)count / keys.Count);

                // The largest key is counted once, because it's often an outlier.
                var bytes = keys.Take(1).Sum(key => key.Bytes) + (long)(keys.Skip(1).Sum(key => key.Bytes) * scale);
                contents.Add(new(slot, bytes, [.. keys.Take(keptKeys)], IsEstimate: average is not null && keys.Count > 0));
            }
        }

        return contents;
    }

    /// <summary>Returns the number of keys that a node has in each slot.</summary>
    public static async Task<long[]> CountAsync(IReshardNodes nodes, ClusterNodeReport node, IEnumerable<int> slots) =>
        [.. (await nodes.RunAsync(node, slots.Select(slot => RedisCommand.Create("CLUSTER", "COUNTKEYSINSLOT", slot)))
            .ConfigureAwait(false)).Select(count => count.AsInt64())];

    private static async Task<Queue<RespValue>> MeasureAsync(
        IReshardNodes nodes, ClusterNodeReport node, IEnumerable<RespValue> keys, bool isImported)
    {
        var queries = keys.Select(key => RedisCommand.Create("MEMORY", "USAGE", key.AsBytes(), "SAMPLES", Samples));
        var replies = await nodes.SendAsync(node.Endpoint, [.. isImported ? queries.SelectMany(query => new[] { Asking, query }) : queries])
            .ConfigureAwait(false);
        return new(replies.Where((_, index) => !isImported || index % 2 == 1));
    }
}

internal static class Chunking
{
    /// <summary>Splits items into chunks of limited size and length. An item that exceeds the size gets its own chunk.</summary>
    public static IEnumerable<List<T>> ChunkBySize<T>(this IEnumerable<T> items, Func<T, long> getSize, long maxSize, int maxCount)
    {
        var (chunk, size) = (new List<T>(), 0L);
        foreach (var item in items)
        {
            if (chunk.Count == maxCount || (chunk.Count > 0 && size + getSize(item) > maxSize))
            {
                yield return chunk;
                (chunk, size) = ([], 0);
            }

            chunk.Add(item);
            size += getSize(item);
        }

        if (chunk.Count > 0)
        {
            yield return chunk;
        }
    }
}

using System.Runtime.Intrinsics.X86;
using RaftNode.Store.Keys;
using RaftNode.Store.Tables;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>
/// Loads the keys of a pipeline into the processor's cache before its commands run. A lookup in a large database waits for memory twice,
/// which takes longer than the rest of a GET. Here the waits of several lookups overlap.
/// </summary>
/// <remarks>The first argument of a request is taken for its key. A wrong guess costs a hash and changes nothing.</remarks>
internal static class KeyPrefetch
{
    /// <summary>A smaller database takes less than two megabytes with short values, and mostly stays in the cache.</summary>
    public const int LeastKeys = 20_000;

    /// <summary>A processor has about so many loads from memory under way at a time.</summary>
    private const int KeysAtOnce = 16;

    /// <summary>A longer key takes more time to hash than its prefetch saves.</summary>
    private const int MaxKeyBytes = 128;

    /// <summary>The keys of more requests than these would push the first ones out of the cache.</summary>
    private const int MaxRequestBytes = 64 * 1024;

    /// <summary>Prefetches the keys of the requests, unless there is only one or the database is small.</summary>
    /// <returns>The number of keys that were prefetched.</returns>
    public static int Run(ReadOnlySpan<byte> requests, HashIndex<EntryLayout> keys)
    {
        var rest = requests = requests[..Math.Min(requests.Length, MaxRequestBytes)];
        return Sse.IsSupported && keys.Count >= LeastKeys && RespRequestReader.TrySkip(ref rest, out _) && !rest.IsEmpty
            ? Prefetch(requests, keys)
            : 0;
    }

    private static int Prefetch(ReadOnlySpan<byte> requests, HashIndex<EntryLayout> keys)
    {
        Span<ulong> hashes = stackalloc ulong[KeysAtOnce];
        var total = 0;
        for (var count = KeysAtOnce; count == KeysAtOnce; total += count)
        {
            count = 0;
            while (count < KeysAtOnce && RespRequestReader.TrySkip(ref requests, out var key))
            {
                if (key.Length is > 0 and <= MaxKeyBytes)
                {
                    hashes[count++] = HashIndex<EntryLayout>.HashOf(key);
                }
            }

            keys.Prefetch(hashes[..count]);
        }

        return total;
    }
}

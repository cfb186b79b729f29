using System.Runtime.Intrinsics.X86;
using RaftNode.Store.Keys;
using RaftNode.Store.Tables;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>Prefetches the keys of pipelined requests into the CPU cache before the commands run.</summary>
/// <remarks>
/// A lookup in a large database causes two cache misses, which take longer than the rest of a GET. Prefetching overlaps the misses of
/// several lookups. The first argument of each request is assumed to be its key, and a wrong guess costs only one hash computation.
/// </remarks>
internal static class KeyPrefetch
{
    /// <summary>
    /// The minimum database size for prefetching. With short values, a smaller database uses less than 2 MB and mostly stays in the CPU
    /// cache.
    /// </summary>
    public const int MinKeys = 20_000;

    /// <summary>
    /// The number of keys to prefetch per batch, which is about the number of memory loads that a CPU can have in flight.
    /// </summary>
    private const int BatchSize = 16;

    /// <summary>The maximum length of a prefetched key, in bytes. Hashing a longer key takes more time than the prefetch saves.</summary>
    private const int MaxKeyBytes = 128;

    /// <summary>The maximum number of request bytes to scan. Prefetching more keys would evict the first ones from the CPU cache.</summary>
    private const int MaxRequestBytes = 64 * 1024;

    /// <summary>
    /// Prefetches the keys of the requests. Does nothing if there is only one request, the database is small or the CPU doesn't support
    /// SSE.
    /// </summary>
    /// <returns>The number of keys that were prefetched.</returns>
    public static int Run(ReadOnlySpan<byte> requests, HashIndex<EntryLayout> keys)
    {
        var rest = requests = requests[..Math.Min(requests.Length, MaxRequestBytes)];
        return Sse.IsSupported && keys.Count >= MinKeys && RespRequestReader.TrySkip(ref rest, out _) && !rest.IsEmpty
            ? Prefetch(requests, keys)
            : 0;
    }

    private static int Prefetch(ReadOnlySpan<byte> requests, HashIndex<EntryLayout> keys)
    {
        Span<ulong> hashes = stackalloc ulong[BatchSize];
        var total = 0;
        for (var count = BatchSize; count == BatchSize; total += count)
        {
            count = 0;
            while (count < BatchSize && RespRequestReader.TrySkip(ref requests, out var key))
            {
                if (key.Length is > 0 and <= MaxKeyBytes)
                {
                    hashes[count++] = HashIndex<EntryLayout>.ComputeHash(key);
                }
            }

            keys.Prefetch(hashes[..count]);
        }

        return total;
    }
}

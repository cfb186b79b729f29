using Microsoft.Extensions.Caching.Hybrid;

namespace HybridCaches;

/// <summary>
/// Tests cache consistency. One instance updates prices, and the other instances read each price immediately before and after the write.
/// </summary>
internal sealed class Trial(HybridCache writer, HybridCache[] readers)
{
    /// <summary>The number of keys that are updated concurrently, which lets their writes share fsyncs.</summary>
    private const int Keys = 32;

    private static readonly HybridCacheEntryOptions OnlyCached = new() { Flags = HybridCacheEntryFlags.DisableUnderlyingData };

    private readonly Lock _lock = new();
    private Counts _counts = new(0, 0, 0, 0, 0);
    private int _started;

    public async Task<Counts> RunAsync(int tries)
    {
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => Task.Run(() => RaiseAsync($"price:{key}", tries))));
        return _counts;
    }

    private async Task RaiseAsync(string key, int tries)
    {
        var price = 1;
        await writer.SetAsync(key, price);
        await ReadAsync(key);
        while (Interlocked.Increment(ref _started) <= tries)
        {
            var before = await ReadAsync(key);
            await writer.SetAsync(key, ++price);
            var after = await ReadAsync(key);
            lock (_lock)
            {
                _counts = new(
                    _counts.Reads + after.Length,
                    _counts.Stale + after.Count(read => read.Price > 0 && read.Price < price),
                    _counts.Missing + after.Count(read => read.Price == 0),
                    _counts.LocalBefore + before.Count(read => read.IsLocal),
                    _counts.LocalAfter + after.Count(read => read.IsLocal));
            }
        }
    }

    /// <summary>Reads a key on all readers. A read counts as local if it completes synchronously.</summary>
    private Task<(bool IsLocal, int Price)[]> ReadAsync(string key) => Task.WhenAll(readers.Select(async reader =>
    {
        var read = reader.GetOrCreateAsync(key, _ => ValueTask.FromResult(0), OnlyCached);
        return (read.IsCompleted, await read);
    }));
}

/// <summary>The numbers of reads after writes, stale reads, missing values, and local reads before and after writes.</summary>
internal sealed record Counts(int Reads, int Stale, int Missing, int LocalBefore, int LocalAfter);

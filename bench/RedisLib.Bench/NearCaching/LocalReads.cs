using System.Collections.Concurrent;
using System.Diagnostics;
using Bench;
using Microsoft.Extensions.Caching.Memory;

namespace RedisLib.Bench.NearCaching;

/// <summary>
/// Compares near cache hits with <c>ConcurrentDictionary</c> and <c>IMemoryCache</c> lookups, using one thread per processor.
/// </summary>
internal static class LocalReads
{
    private static readonly TimeSpan RoundTime = TimeSpan.FromSeconds(1);
    private static readonly string[] Keys = [.. Enumerable.Range(0, 1000).Select(number => $"product:{number:D8}")];

    public static async Task RunAsync(IRedisConnection caching, int rounds)
    {
        var dictionary = new ConcurrentDictionary<string, byte[]>(StringComparer.Ordinal);
        using var memory = new MemoryCache(new MemoryCacheOptions());
        await Task.WhenAll(Keys.Select(async key =>
        {
            dictionary[key] = memory.Set(key, NearCacheBench.Value);
            await caching.WriteAsync(key, NearCacheBench.Value);
            await NearCacheBench.CacheAsync(caching, key);
        }));
        (string Name, Func<string, bool> Read)[] readers =
        [
            ("ConcurrentDictionary", key => dictionary.TryGetValue(key, out _)),
            ("IMemoryCache", key => memory.TryGetValue(key, out _)),
            ("near cache", key => IsLocal(caching.ReadAsync(key))),
        ];

        var results = new List<(string Name, Tally[] Threads)>();
        foreach (var (name, read) in Enumerable.Repeat(readers, 1 + rounds).SelectMany(round => round))
        {
            results.Add((name, await Task.WhenAll(Enumerable.Range(0, Environment.ProcessorCount).Select(_ => Task.Factory.StartNew(
                () => Read(read), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)))));
        }

        // Skip the first round, which warms up the JIT compiler.
        foreach (var reader in results.Skip(readers.Length).GroupBy(result => result.Name, result => result.Threads))
        {
            var all = reader.SelectMany(threads => threads).ToList();
            Console.WriteLine($"{reader.Key,-24}p50 {Stats.Median(all.Select(thread => thread.Nanoseconds)),6:F0} ns, "
                + $"{Stats.Median(reader.Select(threads => threads.Sum(thread => thread.PerSecond))) / 1e6,6:F1} million reads/s, "
                + $"{all.Average(thread => thread.BytesEach):F2} bytes allocated per read, {all.Sum(thread => thread.Misses)} misses");
        }
    }

    private static bool IsLocal(ValueTask<ReadResult> reading) =>
        (reading.IsCompletedSuccessfully ? reading.Result : reading.AsTask().GetAwaiter().GetResult()).IsLocal;

    /// <summary>
    /// Measures read performance by timing whole passes over the keys, because reading the clock costs about as much as one read.
    /// </summary>
    private static Tally Read(Func<string, bool> read)
    {
        var passes = new List<double>(capacity: 500_000);
        var (start, allocated, misses) = (Stopwatch.GetTimestamp(), GC.GetAllocatedBytesForCurrentThread(), 0L);
        while (Stopwatch.GetElapsedTime(start) < RoundTime)
        {
            var began = Stopwatch.GetTimestamp();
            foreach (var key in Keys)
            {
                misses += read(key) ? 0 : 1;
            }

            passes.Add(Stopwatch.GetElapsedTime(began).TotalNanoseconds / Keys.Length);
        }

        var reads = (double)passes.Count * Keys.Length;
        var bytesEach = (GC.GetAllocatedBytesForCurrentThread() - allocated) / reads;
        return new Tally(reads / Stopwatch.GetElapsedTime(start).TotalSeconds, Stats.Median(passes), bytesEach, misses);
    }

    private sealed record Tally(double PerSecond, double Nanoseconds, double BytesEach, long Misses);
}

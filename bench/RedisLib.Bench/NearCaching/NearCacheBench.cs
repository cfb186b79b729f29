using System.Diagnostics;
using Bench;
using TestServers;

namespace RedisLib.Bench.NearCaching;

/// <summary>Measures the benefits and costs of a near cache with a three-node Raft group.</summary>
internal static class NearCacheBench
{
    private const int PairsPerRound = 400;
    private const int EntriesPerRound = 20_000;

    public static byte[] Value { get; } = new byte[ClientLoad.ValueBytes];

    public static async Task RunAsync(int rounds)
    {
        await using var group = await RaftGroupServers.FormAsync();
        var endpoints = string.Join(',', group.Servers.Select(server => server.Endpoint));
        await using var plain = Connect(endpoints, NearCacheOptions.Off);
        Console.WriteLine($"{Value.Length}-byte values, three-node Raft group, {rounds} rounds, {Environment.ProcessorCount} processors");
        await using (var caching = Connect(endpoints, new()))
        {
            await LocalReads.RunAsync(caching, rounds);
            await RoundTripsAsync(plain, caching, rounds * PairsPerRound);
            await MemoryAsync(plain, caching, Math.Min(rounds, 5) * EntriesPerRound);
        }

        await StoppedClient.RunAsync(plain, endpoints, rounds);
    }

    public static IRedisConnection Connect(string endpoints, NearCacheOptions cache) => RedisConnection.Create(
        RedisConnectionString.Parse(RedisMode.Raft, endpoints) with { NearCache = cache, CommandTimeout = TimeSpan.FromSeconds(10) });

    /// <summary>Reads a key until it is served from the near cache, which usually takes two reads.</summary>
    public static Task CacheAsync(IRedisConnection caching, string key) =>
        Eventually.Is(async () => (await caching.ReadAsync(key)).IsLocal || (await caching.ReadAsync(key)).IsLocal);

    public static async Task<double> MicrosecondsAsync<T>(Func<ValueTask<T>> call)
    {
        var start = Stopwatch.GetTimestamp();
        await call();
        return Stopwatch.GetElapsedTime(start).TotalMicroseconds;
    }

    private static async Task RoundTripsAsync(IRedisConnection plain, IRedisConnection caching, int pairs)
    {
        List<double> reads = [], cached = [], uncached = [];
        for (var pair = 0; pair < pairs; pair++)
        {
            // Precede each write with one read so that the servers are equally warm for both measurements.
            await CacheAsync(caching, "cached");
            cached.Add(await MicrosecondsAsync(() => plain.WriteAsync("cached", Value)));
            reads.Add(await MicrosecondsAsync(() => plain.ReadAsync("uncached")));
            uncached.Add(await MicrosecondsAsync(() => plain.WriteAsync("uncached", Value)));
        }

        foreach (var (name, times) in new[] { ("read over the network", reads), ("write, uncached", uncached), ("write, cached", cached) })
        {
            Console.WriteLine($"{name,-24}p50 {Stats.Median(times),6:F0} µs, p99 {Stats.Percentile(times, 0.99),6:F0} µs");
        }

        var added = Stats.Median(cached) - Stats.Median(uncached);
        Console.WriteLine($"a near cache adds {added / Stats.Median(reads):F2} network round trips to a write");
    }

    private static async Task MemoryAsync(IRedisConnection plain, IRedisConnection caching, int entries)
    {
        var atOnce = new ParallelOptions { MaxDegreeOfParallelism = 200 };
        await Parallel.ForAsync(0, entries, atOnce, async (number, token) => await plain.WriteAsync(GetKey(number), Value, token));
        var (heap, before) = (GC.GetTotalMemory(forceFullCollection: true), caching.NearCacheStatistics!);
        await Parallel.ForAsync(0, entries, atOnce, async (number, token) => await caching.ReadAsync(GetKey(number), token));
        var (grown, after) = (GC.GetTotalMemory(forceFullCollection: true) - heap, caching.NearCacheStatistics!);
        var stored = after.Entries - before.Entries;
        Console.WriteLine($"{stored} entries with keys of {GetKey(0).Length} characters: {grown / stored} heap bytes each, "
            + $"counted as {(after.Bytes - before.Bytes) / stored}");

        static string GetKey(int number) => $"entry:{number:D10}";
    }
}

using System.Globalization;
using Bench;
using RedisLib.Connections;

namespace RaftNode.Bench;

/// <summary>Measures the throughput cost of TTLs by comparing a million keys that have a TTL with a million keys that don't.</summary>
internal static class Expiry
{
    /// <summary>The maximum acceptable drop in throughput when every key has a TTL, in percent.</summary>
    private const int MaxCostPercent = 10;

    private static readonly BenchmarkLoad[] Loads =
    [
        new("get", Connections: 50, Pipeline: 16, ValueBytes: 32, Requests: 600_000) { Keys = TestData.Million },
        new("SET", Connections: 50, Pipeline: 16, ValueBytes: 32, Requests: 600_000)
        {
            Keys = TestData.Million,
            Command = ["SET", "key:__rand_int__", "another-value-of-32-bytes-xxxxxx", "KEEPTTL"],
        },
    ];

    public static async Task RunAsync(BenchSettings settings)
    {
        Console.WriteLine(
            $"1,000,000 random keys, -c 50 -P 16, {settings.Rounds} rounds, median requests/s; target: TTL cost under {MaxCostPercent}%");
        Console.WriteLine("server        load        without       with   cost %");
        foreach (var start in (Func<string[], Task<ServerUnderTest>>[])
            [ServerUnderTest.StartRedisAsync, ServerUnderTest.StartRaftNodeAsync])
        {
            await using var plain = await FillAsync(start, TestData.StringsAsync);
            await using var expiring = await FillAsync(start, TestData.ExpiringStringsAsync);
            foreach (var load in Loads)
            {
                await CompareAsync(plain, expiring, load, settings.Rounds);
            }
        }
    }

    private static async Task<ServerUnderTest> FillAsync(Func<string[], Task<ServerUnderTest>> start, Func<NodeConnection, Task> fill)
    {
        var server = await start([]);
        await using var connection = await server.ConnectAsync();
        await fill(connection);
        return server;
    }

    private static async Task CompareAsync(ServerUnderTest plain, ServerUnderTest expiring, BenchmarkLoad load, int rounds)
    {
        List<double> without = [];
        List<double> with = [];
        for (var round = 0; round < rounds; round++)
        {
            without.Add((await RedisBenchmark.RunAsync(plain.Endpoint, load)).RequestsPerSecond);
            with.Add((await RedisBenchmark.RunAsync(expiring.Endpoint, load)).RequestsPerSecond);
        }

        var cost = without.Zip(with, (one, other) => 100 * (1 - (other / one)));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{plain.Name,-14}{load.Test,-8}{Stats.Median(without),11:F0}{Stats.Median(with),11:F0}{Stats.Median(cost),9:F1}"));
    }
}

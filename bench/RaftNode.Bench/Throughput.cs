using System.Globalization;
using Bench;

namespace RaftNode.Bench;

/// <summary>Measures throughput and p99 latency with redis-benchmark, alternating between the two servers.</summary>
internal static class Throughput
{
    private const int Connections = 50;

    /// <summary>
    /// The number of requests in a round without pipelining, chosen so that a round takes about one second on redis-server.
    /// </summary>
    private const int PlainRequests = 100_000;
    private const int PipelinedRequests = 600_000;

    private const string Stream = "events";

    private const string FiveCalls = "for i = 1, 5 do redis.call('INCR', KEYS[1]) end return redis.call('GET', KEYS[1])";

    private static readonly TestCase[] TestCases =
    [
        new("set", 1.0, 1.3),
        new("get", 1.0, 1.3),
        new("get_spread", 1.0, 1.3) { Command = ["GET", "key:__rand_int__"], Keys = 100_000 },
        new("incr", 1.0, 1.3),
        new("ping_mbulk", 1.0, 1.1),
        new("lpush", 1.0, 1.1),
        new("rpush", 1.0, 1.1),
        new("lpop", 1.0, 1.1),
        new("sadd", 1.0, 1.1),
        new("hset", 1.0, 1.1),
        new("mset", 1.0, 1.1) { Weight = 5 },
        new("lrange_100", 1.0, 1.1) { Weight = 8 },
        new("zadd", 0.95, 0.95) { Keys = 100_000, Weight = 2 },
        new("eval_1", 1.0, 1.0) { Command = ["EVAL", "return 1", "0"] },
        new("eval_5", 1.0, 1.0) { Command = ["EVAL", FiveCalls, "1", "counter"], Weight = 4 },
        new("xadd", 1.0, 1.0) { Command = ["XADD", Stream, "*", "field", "value"], Weight = 2 },
        new("xrange_100", 1.0, 1.0) { Command = ["XRANGE", Stream, "-", "+", "COUNT", "100"], Weight = 12 },
        new("setbit", 1.0, 1.0) { Command = ["SETBIT", "bits:__rand_int__", "1000", "1"], Keys = 100_000 },
        new("pfadd", 1.0, 1.0) { Command = ["PFADD", "visitors", "__rand_int__"], Keys = 100_000 },
    ];

    /// <summary>Runs each workload and prints both servers' median throughput and the median, minimum and maximum ratios.</summary>
    /// <remarks>
    /// The output also compares CPU time per request, which distinguishes the servers when the single-threaded redis-benchmark is the
    /// bottleneck.
    /// </remarks>
    public static async Task RunAsync(BenchSettings settings)
    {
        await using var peer = await ServerUnderTest.StartBaselineAsync(settings);
        await using var ours = await ServerUnderTest.StartRaftNodeAsync(settings.Lines);
        Console.WriteLine(
            $"-c {Connections}, {settings.Rounds} rounds, {Environment.ProcessorCount} processors, "
            + $"{(settings.Lines.Length == 0 ? "no persistence" : string.Join("; ", settings.Lines))}");
        if (settings.Against is not null)
        {
            Console.WriteLine($"Baseline instead of redis-server: {settings.Against}");
        }

        Console.WriteLine(
            "test        -P    -d    redis/s     ours/s  ratio    min    max target  cpu ratio  p99 redis  p99 ours  p99 ratio"
            + "  µs per request, user+system: redis, ours");
        foreach (var testCase in TestCases.Where(testCase => settings.Only is null || testCase.Test == settings.Only))
        {
            foreach (var pipeline in (int[])[1, 16])
            {
                foreach (var valueBytes in testCase.Command is null ? (int[])[3, 1024] : [3])
                {
                    await CompareAsync(peer, ours, testCase, pipeline, valueBytes, settings);
                }
            }
        }
    }

    private static async Task CompareAsync(
        ServerUnderTest peer, ServerUnderTest ours, TestCase testCase, int pipeline, int valueBytes, BenchSettings settings)
    {
        var requests = (pipeline == 1 ? PlainRequests : PipelinedRequests) / testCase.Weight / settings.Shorten;
        var load = new BenchmarkLoad(
            testCase.Test, Connections, pipeline, valueBytes, requests) { Keys = testCase.Keys, Command = testCase.Command };
        List<Measured> ofPeer = [];
        List<Measured> ofOurs = [];
        foreach (var server in (ServerUnderTest[])[peer, ours])
        {
            // Warm up the JIT compiler and the allocator.
            await PrepareAsync(server, load);
            await RedisBenchmark.RunAsync(server.Endpoint, load);
        }

        for (var round = 0; round < settings.Rounds; round++)
        {
            // Alternate which server goes first, because each run affects the state of the machine for the next one.
            var turns = round % 2 == 0 ? (peer, ours) : (ours, peer);
            foreach (var server in (ServerUnderTest[])[turns.Item1, turns.Item2])
            {
                await PrepareAsync(server, load);
                var before = server.ProcessorTime;
                var result = await RedisBenchmark.RunAsync(server.Endpoint, load);
                var after = server.ProcessorTime;
                (server == ours ? ofOurs : ofPeer).Add(
                    new Measured(result.RequestsPerSecond, result.P99Milliseconds, after.Own - before.Own, after.System - before.System));
            }
        }

        var ratios = ofOurs.Zip(ofPeer, (our, other) => our.RequestsPerSecond / other.RequestsPerSecond).Order().ToList();
        var latencies = ofOurs.Zip(ofPeer, (our, other) => our.P99Milliseconds / other.P99Milliseconds);
        var costs = ofPeer.Zip(ofOurs, (other, our) => (other.Own + other.System) / (our.Own + our.System));
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{testCase.Test,-10}{pipeline,4}{valueBytes,6}{Stats.Median(ofPeer.Select(result => result.RequestsPerSecond)),11:F0}"
            + $"{Stats.Median(ofOurs.Select(result => result.RequestsPerSecond)),11:F0}"
            + $"{Stats.Median(ratios),7:F2}{ratios[0],7:F2}{ratios[^1],7:F2}"
            + $"{(pipeline == 1 ? testCase.Plain : testCase.Pipelined),7:F2}{Stats.Median(costs),11:F2}"
            + $"{Stats.Median(ofPeer.Select(result => result.P99Milliseconds)),11:F2}"
            + $"{Stats.Median(ofOurs.Select(result => result.P99Milliseconds)),10:F2}{Stats.Median(latencies),11:F2}"
            + $"{FormatCost(ofPeer),14}{FormatCost(ofOurs),14}"));

        // The kernel counts CPU time in 10 ms ticks, so the mean over all rounds is more accurate than the median.
        string FormatCost(List<Measured> all) => $"{all.Average(one => one.Own.TotalMicroseconds) / requests:F2}"
            + $"+{all.Average(one => one.System.TotalMicroseconds) / requests:F2}";
    }

    /// <summary>Flushes a server and loads the data needed by the <c>LPOP</c>, random-key <c>GET</c> and <c>XRANGE</c> workloads.</summary>
    private static async Task PrepareAsync(ServerUnderTest server, BenchmarkLoad load)
    {
        await using var connection = await server.ConnectAsync();
        await connection.ExecuteAsync(RedisLib.RedisCommand.Create("FLUSHALL"));
        if (load.Test is "lpop")
        {
            await RedisBenchmark.RunAsync(server.Endpoint, load with { Test = "lpush", Pipeline = 16 });
        }

        if (load is { Test: "get_spread", Keys: { } keys })
        {
            // Keys are chosen at random, so sending twice as many requests as there are keys populates about 86% of them.
            await RedisBenchmark.RunAsync(server.Endpoint, load with { Test = "set", Command = null, Pipeline = 64, Requests = 2 * keys });
        }

        for (var i = 0; load.Test is "xrange_100" && i < 100; i++)
        {
            await connection.ExecuteAsync(RedisLib.RedisCommand.Create("XADD", Stream, "*", "field", "value"));
        }
    }

    private sealed record Measured(double RequestsPerSecond, double P99Milliseconds, TimeSpan Own, TimeSpan System);

    /// <summary>A redis-benchmark test and its target throughput ratios.</summary>
    /// <param name="Test">The test name.</param>
    /// <param name="Plain">The target ratio without pipelining (<c>-P 1</c>).</param>
    /// <param name="Pipelined">The target ratio with pipelining (<c>-P 16</c>).</param>
    private sealed record TestCase(string Test, double Plain, double Pipelined)
    {
        /// <summary>Gets the custom command to send, or <see langword="null"/> to use a built-in redis-benchmark test.</summary>
        public string[]? Command { get; init; }

        /// <summary>Gets the number of distinct random keys or members, or <see langword="null"/> to always use the same one.</summary>
        public int? Keys { get; init; }

        /// <summary>Gets the cost of a request relative to a simple command. The request count is divided by this value.</summary>
        public int Weight { get; init; } = 1;
    }
}

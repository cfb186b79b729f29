using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Bench;
using Resilience.Bench.App;
using Resilience.Bench.Harness;

namespace Resilience.Bench;

/// <summary>Compares a setup's throughput with that of the defaults, on a healthy server and in interleaved rounds.</summary>
internal static class ThroughputBenchmark
{
    private const int Callers = 16;
    private const double RoundSeconds = 0.5;

    /// <summary>The number of discarded rounds, during which the JIT compiler optimizes a workload.</summary>
    private const int WarmUpRounds = 12;

    private static readonly string[] Methods = ["GetAsync", "SetAsync", "Get"];

    public static string[] Workloads => ["output", "aside", "hybrid-redis", "aside-sync", .. Methods];

    public static async Task RunAsync(Settings settings)
    {
        Table.Header(
            "Workload", "Setup", "Defaults (/s)", "Setup (/s)", "Median ratio", "Quartiles", "App CPU (µs): defaults / setup",
            "Bypassed reads");
        foreach (var setup in settings.Setups)
        {
            await using Deployment baseline = new(Setup.Defaults, settings.IsVerbose), compared = new(setup, settings.IsVerbose);

            // With fewer threads than callers, the synchronous workload would measure how fast the thread pool grows.
            await Task.WhenAll(baseline.StartAsync(Layout.Direct, 2 * Callers), compared.StartAsync(Layout.Direct, 2 * Callers));
            foreach (var workload in settings.Cases)
            {
                await InterleaveAsync(baseline, compared, workload, WarmUpRounds);
                var bypasses = await compared.SumCounterAsync(Counters.Bypasses);
                var (before, after) = await InterleaveAsync(baseline, compared, workload, settings.Rounds);
                var ratios = before.Zip(after, (first, second) => second.Rate / first.Rate).ToList();
                Table.Row(
                    Methods.Contains(workload) ? $"Direct {workload}" : $"HTTP {workload}",
                    setup,
                    $"{Stats.Median(before.Select(round => round.Rate)):N0}",
                    $"{Stats.Median(after.Select(round => round.Rate)):N0}",
                    $"{Stats.Median(ratios):F2}",
                    $"{Stats.Percentile(ratios, 0.25):F2} to {Stats.Percentile(ratios, 0.75):F2}",
                    $"{Stats.Median(before.Select(round => round.Cpu)):F1} / {Stats.Median(after.Select(round => round.Cpu)):F1}",
                    await compared.SumCounterAsync(Counters.Bypasses) - bypasses);
            }
        }
    }

    private static async Task<(List<Round> Baseline, List<Round> Compared)> InterleaveAsync(
        Deployment baseline, Deployment compared, string workload, int rounds)
    {
        var results = new Dictionary<Deployment, List<Round>> { [baseline] = [], [compared] = [] };
        for (var round = 0; round < rounds; round++)
        {
            Deployment[] order = round % 2 == 0 ? [baseline, compared] : [compared, baseline];
            foreach (var deployment in order)
            {
                results[deployment].Add(await MeasureAsync(deployment, round / 2 % Deployment.Instances, workload));
            }
        }

        return (results[baseline], results[compared]);
    }

    private static async Task<Round> MeasureAsync(Deployment deployment, int instance, string workload)
    {
        var cpu = await deployment.ReadCounterAsync(Counters.CpuMicroseconds, instance);
        var clock = Stopwatch.StartNew();
        double count = Methods.Contains(workload)
            ? int.Parse((await deployment.GetAsync(instance, $"direct/{workload}?callers={Callers}&seconds={RoundSeconds}")).Body)
            : (await Task.WhenAll(Enumerable.Range(0, Callers).Select(caller =>
                RequestRepeatedlyAsync(deployment.Apps[instance].Port, $"{workload}/{caller}", clock)))).Sum();
        var rate = count / clock.Elapsed.TotalSeconds;
        return new Round(rate, (await deployment.ReadCounterAsync(Counters.CpuMicroseconds, instance) - cpu) / count);
    }

    /// <summary>Sends requests on a plain socket, because HttpClient's CPU time would hide part of the difference.</summary>
    private static async Task<int> RequestRepeatedlyAsync(int port, string path, Stopwatch clock)
    {
        using var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(IPAddress.Loopback, port);
        var stream = client.GetStream();
        var request = Encoding.ASCII.GetBytes($"GET /{path} HTTP/1.1\r\nHost: localhost\r\n\r\n");
        var (buffer, count) = (new byte[2 * CacheEndpoints.ValueBytes], 0);
        while (clock.Elapsed.TotalSeconds < RoundSeconds)
        {
            await stream.WriteAsync(request);
            var length = 0;
            while (!IsComplete(buffer.AsSpan(0, length)))
            {
                length += await stream.ReadAtLeastAsync(buffer.AsMemory(length), 1);
            }

            count++;
        }

        return count;
    }

    private static bool IsComplete(ReadOnlySpan<byte> response) => response.IndexOf("\r\n\r\n"u8) switch
    {
        < 0 => false,
        var end when response.StartsWith("HTTP/1.1 200"u8) => response.Length >= end + 4 + CacheEndpoints.ValueBytes,
        _ => throw new InvalidOperationException($"A request failed: {Encoding.ASCII.GetString(response)}"),
    };

    /// <summary>The operations per second of one round, and the app's CPU time for each, in microseconds.</summary>
    private sealed record Round(double Rate, double Cpu);
}

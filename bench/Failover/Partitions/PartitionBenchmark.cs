using System.Diagnostics;
using RedisLib;
using RedisTopologies.Testing;

namespace Failover.Partitions;

/// <summary>Repeatedly partitions the primary of each topology, and reports the writes that each client loses with each remedy.</summary>
internal static class PartitionBenchmark
{
    /// <summary>The default number of topologies under test at a time. It is chosen for a machine with two cores.</summary>
    private const int DefaultParallelism = 4;

    /// <summary>
    /// The minimum size of the thread pool. StackExchange.Redis blocks threads while it connects through Sentinel, which would otherwise
    /// stall the relays in this process.
    /// </summary>
    private const int MinThreads = 32;

    /// <summary>The default duration of the partition. A cluster, which is the slowest to fail over, needs up to 4.5 seconds.</summary>
    private static readonly TimeSpan DefaultDuration = TimeSpan.FromSeconds(6);

    private static readonly bool[] OffAndOn = [false, true];

    /// <summary>Runs the benchmark and returns the exit code, which is 1 if a round failed.</summary>
    public static async Task<int> RunAsync(FailoverSettings settings)
    {
        var duration = settings.Duration ?? DefaultDuration;
        var parallelism = settings.Parallelism ?? DefaultParallelism;
        Scenario[] scenarios =
        [
            .. from mode in settings.Modes
               let choices = mode == RedisMode.Raft ? [false] : OffAndOn
               from hasMinReplicas in choices
               from waits in choices
               from client in settings.Clients
               select new Scenario(new Deployment(mode, hasMinReplicas), client, waits),
        ];

        // Start with Sentinel, whose rounds take the longest.
        var deployments = scenarios.GroupBy(scenario => scenario.Deployment).OrderBy(one => one.Key.Mode != RedisMode.Sentinel).ToList();
        Console.WriteLine($"""
            Partitioning the primary for {duration.TotalSeconds} s, {settings.Rounds} rounds per topology.
            Each writer sends up to {settings.RequestsPerSecond} RPUSH commands a second through its own client, key and check.
            Shared: the writers of a round (each client, with and without WAIT) use the same shard and experience the same partition.
            min-replicas-to-write is a server setting, so it has separate servers and rounds. The remedy "Both" adds WAIT to it.
            Up to {parallelism} of the {deployments.Count} topologies are tested at a time, with all relays and clients in this process.

            """);

        ThreadPool.SetMinThreads(MinThreads, MinThreads);
        var start = Stopwatch.GetTimestamp();
        await using var application = await TestApplication.StartAsync(builder => deployments.ForEach(one => one.Key.AddTo(builder)));
        var summary = new PartitionSummary(scenarios);
        PartitionSummary.PrintRoundHeader();
        await Parallel.ForEachAsync(deployments, new ParallelOptions { MaxDegreeOfParallelism = parallelism }, async (writers, _) =>
        {
            var topology = application.Topology(writers.Key.Name);
            for (var number = 1; number <= settings.Rounds; number++)
            {
                var roundStart = Stopwatch.GetTimestamp();
                await using var stalls = new StallMonitor();
                var results = await new PartitionRound(topology, [.. writers], number, duration, settings.RequestsPerSecond).RunAsync();
                summary.AddAndPrintRound(results, Stopwatch.GetElapsedTime(roundStart), stalls.Longest);
            }
        });

        summary.Print();
        Console.WriteLine(
            $"\nFinished in {Stopwatch.GetElapsedTime(start).TotalSeconds:F0} s. "
            + $"This process used {Environment.CpuUsage.TotalTime.TotalSeconds:F0} s of CPU time.");
        return summary.HasFailures ? 1 : 0;
    }
}

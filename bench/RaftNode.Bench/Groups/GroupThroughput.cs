using System.Globalization;
using Bench;
using RedisLib;
using TestServers;

namespace RaftNode.Bench.Groups;

/// <summary>
/// Compares the throughput of a local Raft group with a single redis-server using <c>appendfsync always</c>.
/// Both fsync every write, and their runs are interleaved.
/// </summary>
internal static class GroupThroughput
{
    private const string Set = "set";
    private const string Get = "get";

    /// <summary>Settings that disable busy-waiting, which would take CPU time from the other servers on this machine.</summary>
    private static readonly string[] Settings = ["--busy-wait-microseconds", "0"];

    private static readonly Load[] Loads =
    [
        new(Set, 1, 1, 3_000),
        new(Set, 50, 1, 60_000) { Target = 0.8 },
        new(Set, 200, 1, 80_000),
        new(Set, 50, 16, 300_000),
        new(Set, 200, 16, 400_000) { Target = 0.6 },
        new(Get, 50, 1, 80_000) { Target = 0.9 },
        new(Get, 50, 16, 500_000) { Target = 0.6 },
    ];

    public static async Task RunAsync(BenchSettings settings)
    {
        await using var group = await RaftGroupServers.FormAsync(settings.Members, Settings);
        var leader = await group.LeaderAsync();
        await using var other = settings.Against is { } build ? await FormAsync(build) : null;
        await using var redis = other is null ? await ServerUnderTest.StartRedisAsync("appendonly yes", "appendfsync always") : null;
        var peer = other is null ? redis!.Endpoint : (await other.LeaderAsync()).Endpoint;
        Console.WriteLine($"{settings.Rounds} rounds, {Environment.ProcessorCount} processors, {settings.Members} nodes on one disk");
        if (other is not null)
        {
            Console.WriteLine($"Baseline instead of redis-server: three nodes from {settings.Against}");
        }

        Console.WriteLine("test  -c   -P  group/s   p50    p99 | always/s   p50    p99  ratio   min   max  goal  p50 ratio");
        foreach (var load in Loads.Where(load => settings.Only is null || load.Test == settings.Only))
        {
            await CompareAsync(group, leader, other, peer, load, settings.Rounds);
        }
    }

    private static async Task CompareAsync(
        RaftGroupServers group, RaftNodeProcess leader, RaftGroupServers? other, RedisEndpoint peer, Load load, int rounds)
    {
        var benchmark = new BenchmarkLoad(load.Test, load.Clients, load.Pipeline, 3, load.Requests);
        await RedisBenchmark.RunAsync(leader.Endpoint, benchmark);
        await RedisBenchmark.RunAsync(peer, benchmark);
        List<Measured> ours = [];
        List<Measured> redis = [];
        var (before, beforeOther) = (ProcessorTime(group), ProcessorTime(other));
        for (var round = 0; round < rounds; round++)
        {
            ours.Add(Of(await RedisBenchmark.RunAsync(leader.Endpoint, benchmark)));
            redis.Add(Of(await RedisBenchmark.RunAsync(peer, benchmark)));
        }

        var requestsInAll = (double)rounds * load.Requests;
        var microseconds = (ProcessorTime(group) - before).TotalMicroseconds / requestsInAll;
        var microsecondsOfOther = (ProcessorTime(other) - beforeOther).TotalMicroseconds / requestsInAll;
        var ratios = ours.Zip(redis, (our, their) => our.RequestsPerSecond / their.RequestsPerSecond).Order().ToList();
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{load.Test,-4}{load.Clients,4}{load.Pipeline,5}{Text(ours)} | {Text(redis)}"
            + $"{Stats.Median(ratios),7:F2}{ratios[0],6:F2}{ratios[^1],6:F2}{Target(load.Target),6}"
            + $"{Stats.Median(ours.Zip(redis, (our, their) => our.P50Milliseconds / their.P50Milliseconds)),11:F2}"
            + $"   {microseconds:F1} µs CPU per request, all nodes"
            + $"{(other is null ? "" : $"; {microsecondsOfOther:F1} µs for the baseline")}"));
    }

    /// <summary>Forms a three-node Raft group from the RaftNode build in the specified directory.</summary>
    private static async Task<RaftGroupServers> FormAsync(string build)
    {
        var environment = new Dictionary<string, string> { [RaftNodeProcess.BuildVariable] = build };
        var group = new RaftGroupServers();
        for (var i = 0; i < 3; i++)
        {
            await group.AddServerAsync(environment, Settings);
        }

        await group.FormAsync();
        return group;
    }

    private static TimeSpan ProcessorTime(RaftGroupServers? group)
    {
        var total = TimeSpan.Zero;
        foreach (var server in group?.Servers ?? [])
        {
            using var process = System.Diagnostics.Process.GetProcessById(server.ProcessId);
            total += process.TotalProcessorTime;
        }

        return total;
    }

    private static Measured Of(BenchmarkResult result) => new(result.RequestsPerSecond, result.P50Milliseconds, result.P99Milliseconds);

    private static string Text(IReadOnlyList<Measured> measured) => string.Create(CultureInfo.InvariantCulture,
        $"{Stats.Median(measured.Select(one => one.RequestsPerSecond)),9:F0}"
        + $"{Stats.Median(measured.Select(one => one.P50Milliseconds)),7:F2}"
        + $"{Stats.Median(measured.Select(one => one.P99Milliseconds)),7:F2}");

    private static string Target(double? target) => target?.ToString("F1", CultureInfo.InvariantCulture) ?? "";

    private sealed record Measured(double RequestsPerSecond, double P50Milliseconds, double P99Milliseconds);

    /// <summary>Describes a workload to measure.</summary>
    /// <param name="Test">The name of the redis-benchmark test.</param>
    /// <param name="Clients">The number of connections.</param>
    /// <param name="Pipeline">The pipeline depth of each connection.</param>
    /// <param name="Requests">The number of requests per round.</param>
    private sealed record Load(string Test, int Clients, int Pipeline, int Requests)
    {
        /// <summary>Gets the target throughput ratio relative to redis-server.</summary>
        public double? Target { get; init; }
    }
}

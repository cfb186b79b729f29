using System.Diagnostics;
using System.Globalization;
using Simulation.Checkers;
using TestServers;

namespace Chaos.Loads;

/// <summary>Runs a Raft group under maximum write load, either without faults or with a single kind of fault.</summary>
internal sealed class LoadRun(int nodes, TimeSpan duration)
{
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(2);

    /// <summary>The time within which the writers must write as many values as the data set has keys.</summary>
    private static readonly TimeSpan WritesTimeout = TimeSpan.FromMinutes(2);

    // Keep the log small so that a node that was down needs a snapshot to catch up.
    private static readonly string[] SmallLog = ["--raft.log-max-file-size", "32mb", "--raft.log-max-cache-size", "16mb"];

    /// <summary>Gets the available load scenarios, keyed by name.</summary>
    public static IReadOnlyDictionary<string, Func<LoadRun, Task<string>>> All { get; } =
        new Dictionary<string, Func<LoadRun, Task<string>>>(StringComparer.Ordinal)
        {
            ["steady"] = run => run.SteadyAsync(),
            ["follower"] = run => run.WithoutFollowerAsync(),
            ["restarts"] = run => run.WithRestartsAsync(),
        };

    /// <summary>Verifies that heavy load alone doesn't cause an election or failed writes (scenarios J6 and J20).</summary>
    private async Task<string> SteadyAsync()
    {
        await using var group = await RaftGroupServers.FormAsync(nodes);
        var term = await GetTermAsync(group);
        await using var writers = new Writers(group);

        // The run ends early if a write fails.
        var clock = Stopwatch.StartNew();
        await Eventually.Is(() => writers.Failed > 0 || (clock.Elapsed >= duration && writers.Count > 0), duration + WritesTimeout);
        var rate = writers.Count / clock.Elapsed.TotalSeconds;
        var lastTerm = await GetTermAsync(group);
        ViolationException.Require(lastTerm == term, "J20", $"unexpected election: the term changed from {term} to {lastTerm}");
        ViolationException.Require(writers.Failed == 0, "J6", writers.Errors);
        await writers.VerifyAsync();
        return $"{rate:F0} writes/s of 1,000 bytes, no election, {writers.Errors}, "
            + $"max latency {writers.Slowest.TotalMilliseconds:F0} ms";
    }

    /// <summary>
    /// Measures the leader's memory use while a follower is down, and verifies that the follower catches up from a snapshot under load
    /// (scenario B21).
    /// </summary>
    private async Task<string> WithoutFollowerAsync()
    {
        await using var group = await RaftGroupServers.FormAsync(nodes, SmallLog);
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);
        await using var writers = new Writers(group);
        await WaitForFullPassAsync(writers);
        var before = GetWorkingSetMegabytes(leader);
        await follower.KillAsync();

        // The follower stays down for half of the duration, and until it has missed more writes than the log holds.
        var highest = 0L;
        var target = writers.Count + Writers.Keys;
        var downtime = Stopwatch.StartNew();
        await Eventually.Is(
            () =>
            {
                highest = Math.Max(highest, GetWorkingSetMegabytes(leader));
                return writers.Count >= target && downtime.Elapsed >= duration / 2;
            },
            duration + WritesTimeout);

        var written = writers.Count;
        await group.RestartAsync(follower);
        var startedAt = Stopwatch.GetTimestamp();
        await Eventually.Is(async () => await GetCommitIndexAsync(leader) - await GetCommitIndexAsync(follower) < 100, CatchUpTimeout);
        var caughtUpAfter = Stopwatch.GetElapsedTime(startedAt);
        await WaitForFullPassAsync(writers);
        await writers.VerifyAsync();
        await WaitForEqualDataAsync(group);
        return $"leader memory: {before} MB with all nodes up, peak {highest} MB with one down; {written * 1000L / 1_000_000} MB written; "
            + $"the follower caught up {caughtUpAfter.TotalSeconds:F1} s after restarting; {writers.Errors}";
    }

    /// <summary>Verifies that a rolling restart of all nodes causes no client errors (scenario B20).</summary>
    private async Task<string> WithRestartsAsync()
    {
        await using var group = await RaftGroupServers.FormAsync(nodes, SmallLog);
        await using var writers = new Writers(group);
        var rounds = 0;
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < duration; rounds++)
        {
            foreach (var server in group.Servers)
            {
                await server.StopAsync();
                await group.RestartAsync(server);
                var leader = await group.LeaderAsync();
                await Eventually.Is(
                    async () => await GetCommitIndexAsync(leader) - await GetCommitIndexAsync(server) < 100, CatchUpTimeout);
            }
        }

        var count = writers.Count;
        await writers.VerifyAsync();
        await WaitForEqualDataAsync(group);
        ViolationException.Require(writers.Failed == 0, "B20", writers.Errors);
        return $"{rounds} restarts of all {nodes} nodes, {count} writes, {writers.Errors}, "
            + $"max latency {writers.Slowest.TotalMilliseconds:F0} ms";
    }

    /// <summary>Waits until as many additional writes have been acknowledged as the data set has keys.</summary>
    private static Task WaitForFullPassAsync(Writers writers)
    {
        var target = writers.Count + Writers.Keys;
        return Eventually.Is(() => writers.Count >= target, WritesTimeout);
    }

    /// <summary>Waits until all nodes have the same data (invariant I5).</summary>
    private static Task WaitForEqualDataAsync(RaftGroupServers group) => Eventually.Is(
        async () => (await Task.WhenAll(group.Servers
            .Select(async server => (await RaftGroupServers.SendAsync(server, "DEBUG", "DIGEST")).AsString())))
            .Distinct().Count() == 1,
        CatchUpTimeout);

    private static async Task<string> GetTermAsync(RaftGroupServers group) =>
        string.Join(
            ' ', (await Task.WhenAll(group.Servers.Select(server => RaftGroupServers.InfoAsync(server, "raft_current_term")))).Distinct());

    private static async Task<long> GetCommitIndexAsync(RaftNodeProcess server) =>
        long.Parse(await RaftGroupServers.InfoAsync(server, "raft_commit_index") ?? "0", CultureInfo.InvariantCulture);

    private static long GetWorkingSetMegabytes(RaftNodeProcess server)
    {
        using var process = Process.GetProcessById(server.ProcessId);
        return process.WorkingSet64 >> 20;
    }
}

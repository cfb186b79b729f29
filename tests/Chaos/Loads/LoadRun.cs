using System.Diagnostics;
using System.Globalization;
using Simulation.Checkers;
using TestServers;

namespace Chaos.Loads;

/// <summary>A group that has as much to do as it can, while nothing or only one thing happens to it.</summary>
internal sealed class LoadRun(int nodes, TimeSpan duration)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    // Small enough that a member which was away needs a snapshot.
    private static readonly string[] SmallLog = ["--raft.log-max-file-size", "32mb", "--raft.log-max-cache-size", "16mb"];

    /// <summary>The runs that there are, by name.</summary>
    public static IReadOnlyDictionary<string, Func<LoadRun, Task<string>>> All { get; } = new Dictionary<string, Func<LoadRun, Task<string>>>(StringComparer.Ordinal)
    {
        ["steady"] = run => run.SteadyAsync(),
        ["follower"] = run => run.WithoutFollowerAsync(),
        ["restarts"] = run => run.WithRestartsAsync(),
    };

    /// <summary>J6, J20: nobody is elected because there is much to do, and all members know the leader.</summary>
    private async Task<string> SteadyAsync()
    {
        await using var group = await RaftGroupServers.FormAsync(nodes);
        var term = await TermAsync(group);
        await using var writers = new Writers(group);
        await Task.Delay(duration, TimeProvider.System);
        var count = writers.Count;
        var lastTerm = await TermAsync(group);
        ViolationException.Require(lastTerm == term, "J20", $"there was an election: term {term} has become {lastTerm}");
        ViolationException.Require(writers.Failed == 0, "J6", writers.Errors);
        await writers.JudgeAsync();
        return $"{count / duration.TotalSeconds:F0} writes/s of 1,000 bytes, no election, {writers.Errors}, the slowest took {writers.Slowest.TotalMilliseconds:F0} ms";
    }

    /// <summary>B21: the leader's memory has a bound while a follower is dead, which catches up by a snapshot while writes go on.</summary>
    private async Task<string> WithoutFollowerAsync()
    {
        await using var group = await RaftGroupServers.FormAsync(nodes, SmallLog);
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);
        await using var writers = new Writers(group);
        await Task.Delay(duration / 4, TimeProvider.System);
        var before = MegabytesOf(leader);
        await follower.KillAsync();
        var highest = 0L;
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < duration / 2;)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
            highest = Math.Max(highest, MegabytesOf(leader));
        }

        var written = writers.Count;
        await group.RestartAsync(follower);
        var startedAt = Stopwatch.GetTimestamp();
        await Eventually.Is(async () => await CommitAsync(leader) - await CommitAsync(follower) < 100, Patience);
        var caughtUpAfter = Stopwatch.GetElapsedTime(startedAt);
        await Task.Delay(duration / 4, TimeProvider.System);
        await writers.JudgeAsync();
        await AgreeAsync(group);
        return $"the leader had {before} MB with all members and {highest} MB at most with one dead, {written * 1000L / 1_000_000} MB were written in all; "
            + $"the member caught up {caughtUpAfter.TotalSeconds:F1} s after it was started; {writers.Errors}";
    }

    /// <summary>B20: all members are restarted, one after the other, and clients notice nothing but the time.</summary>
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
                await Eventually.Is(async () => await CommitAsync(leader) - await CommitAsync(server) < 100, Patience);
            }
        }

        var count = writers.Count;
        await writers.JudgeAsync();
        await AgreeAsync(group);
        ViolationException.Require(writers.Failed == 0, "B20", writers.Errors);
        return $"{rounds} times all {nodes} members, {count} writes, {writers.Errors}, the slowest took {writers.Slowest.TotalMilliseconds:F0} ms";
    }

    /// <summary>I5: in the end all have the same data.</summary>
    private static Task AgreeAsync(RaftGroupServers group) => Eventually.Is(
        async () => (await Task.WhenAll(group.Servers.Select(async server => (await RaftGroupServers.AskAsync(server, "DEBUG", "DIGEST")).AsString()))).Distinct().Count() == 1,
        Patience);

    private static async Task<string> TermAsync(RaftGroupServers group) =>
        string.Join(' ', (await Task.WhenAll(group.Servers.Select(server => RaftGroupServers.InfoAsync(server, "raft_current_term")))).Distinct());

    private static async Task<long> CommitAsync(RaftNodeProcess server) =>
        long.Parse(await RaftGroupServers.InfoAsync(server, "raft_commit_index") ?? "0", CultureInfo.InvariantCulture);

    private static long MegabytesOf(RaftNodeProcess server)
    {
        using var process = Process.GetProcessById(server.ProcessId);
        return process.WorkingSet64 >> 20;
    }
}

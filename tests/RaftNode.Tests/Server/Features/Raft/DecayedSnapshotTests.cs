using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests a leader whose latest snapshot becomes corrupt on disk while the leader is running.</summary>
public sealed class DecayedSnapshotTests
{
    /// <summary>
    /// Verifies that a new node doesn't receive the corrupt snapshot. The RDB checksum is disabled, so the node wouldn't detect the
    /// corruption itself.
    /// </summary>
    [Fact]
    public async Task A_newcomer_gets_a_new_snapshot_in_place_of_the_damaged_one()
    {
        await using var group = await FormAsync(1, ["--rdbchecksum", "no", .. InProcess.Steady]);
        var leader = group.Servers[0];
        await DecayAsync(leader);
        var newcomer = await group.AddServerAsync(InProcess.Steady);

        Assert.Equal("OK", await AskTextAsync(newcomer, "RAFT.CLUSTER", "JOIN", $"{leader.Endpoint}"));

        Assert.Equal("precious", await AskTextAsync(newcomer, "GET", "a"));
        Assert.Equal("3", await InfoAsync(leader, "raft_snapshots_created"));
    }

    [Fact]
    public async Task The_snapshot_is_replaced_though_nothing_was_written_after_it()
    {
        await using var group = await FormAsync(3, ["--rdbchecksum", "no", "--logfile", "log", .. InProcess.Steady]);
        var leader = await group.LeaderAsync();
        var away = group.Servers.First(server => server != leader);
        await away.KillAsync();
        await DecayAsync(leader);

        await group.RestartAsync(away);

        await Eventually.Is(async () => await AskTextAsync(away, "GET", "a") == "precious");

        // More than one log line would mean that an attempt to replace the snapshot failed.
        string[] Attempts() => [.. File.ReadLines(Path.Combine(leader.Folder, "log")).Where(line => line.Contains("is corrupt"))];
        await Eventually.Is(() => Attempts().Length > 0);
        Assert.Single(Attempts());
    }

    /// <summary>Takes two snapshots to compact the log, and then corrupts one byte of a value in the second snapshot.</summary>
    private static async Task DecayAsync(RaftNodeProcess leader)
    {
        foreach (var value in (string[])["first", "precious"])
        {
            // Write twice, because the first write may still be in the send queue for a node that is down.
            await AskTextAsync(leader, "SET", "a", "0");
            Assert.Equal("OK", await AskTextAsync(leader, "SET", "a", value));
            Assert.Equal("OK", await AskTextAsync(leader, "RAFT.SNAPSHOT"));
        }

        var latest = Directory.GetFiles(Path.Combine(leader.Folder, "raft"), "snapshot*").Max(StringComparer.Ordinal)!;
        var offset = (await File.ReadAllBytesAsync(latest)).AsSpan().IndexOf("precious"u8);
        using var file = File.OpenHandle(latest, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        await RandomAccess.WriteAsync(file, "X"u8.ToArray(), offset);
    }
}

using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests a leader whose latest snapshot becomes corrupt on disk while the leader is running.</summary>
public sealed class CorruptLeaderSnapshotTests
{
    /// <summary>
    /// Verifies that a new node doesn't receive the corrupt snapshot. The RDB checksum is disabled, so the node wouldn't detect the
    /// corruption itself.
    /// </summary>
    [Fact]
    public async Task A_new_node_receives_a_fresh_snapshot_instead_of_the_corrupt_one()
    {
        await using var group = await FormAsync(1, ["--rdbchecksum", "no", .. InProcess.LongElectionTimeout]);
        var leader = group.Servers[0];
        await CorruptSnapshotAsync(leader);
        var newNode = await group.AddServerAsync(InProcess.LongElectionTimeout);

        Assert.Equal("OK", await SendForTextAsync(newNode, "RAFT.CLUSTER", "JOIN", $"{leader.Endpoint}"));

        Assert.Equal("precious", await SendForTextAsync(newNode, "GET", "a"));
        Assert.Equal("3", await InfoAsync(leader, "raft_snapshots_created"));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_corrupt_snapshot_is_replaced_even_without_later_writes()
    {
        await using var group = await FormAsync(3, ["--rdbchecksum", "no", "--logfile", "log", .. InProcess.LongElectionTimeout]);
        var leader = await group.LeaderAsync();
        var offline = group.Servers.First(server => server != leader);
        await offline.KillAsync();
        await CorruptSnapshotAsync(leader);

        await group.RestartAsync(offline);

        await Eventually.Is(async () => await SendForTextAsync(offline, "GET", "a") == "precious");

        // More than one log line would mean that an attempt to replace the snapshot failed.
        string[] Attempts() => [.. File.ReadLines(Path.Combine(leader.DataDirectory, "log")).Where(line => line.Contains("is corrupt"))];
        await Eventually.Is(() => Attempts().Length > 0);
        Assert.Single(Attempts());
    }

    /// <summary>Takes two snapshots to compact the log, and then corrupts one byte of a value in the second snapshot.</summary>
    private static async Task CorruptSnapshotAsync(RaftNodeProcess leader)
    {
        foreach (var value in (string[])["first", "precious"])
        {
            // Write twice, because the first write may still be in the send queue for a node that is down.
            await SendForTextAsync(leader, "SET", "a", "0");
            Assert.Equal("OK", await SendForTextAsync(leader, "SET", "a", value));
            Assert.Equal("OK", await SendForTextAsync(leader, "RAFT.SNAPSHOT"));
        }

        var latest = Directory.GetFiles(Path.Combine(leader.DataDirectory, "raft"), "snapshot*").Max(StringComparer.Ordinal)!;
        var offset = (await File.ReadAllBytesAsync(latest)).AsSpan().IndexOf("precious"u8);
        using var file = File.OpenHandle(latest, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        await RandomAccess.WriteAsync(file, "X"u8.ToArray(), offset);
    }
}

using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>A leader whose latest snapshot is damaged on the disk while it runs.</summary>
public sealed class DecayedSnapshotTests
{
    /// <summary>The RDB checksum is off, so the newcomer would load the wrong byte without noticing.</summary>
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

        // Each further line would be an attempt that came to nothing.
        string[] Attempts() => [.. File.ReadLines(Path.Combine(leader.Folder, "log")).Where(line => line.Contains("is corrupt"))];
        await Eventually.Is(() => Attempts().Length > 0);
        Assert.Single(Attempts());
    }

    /// <summary>Takes two snapshots, which shortens the log, and changes a byte of the value in the second.</summary>
    private static async Task DecayAsync(RaftNodeProcess leader)
    {
        foreach (var value in (string[])["first", "precious"])
        {
            // Two writes, since the first one may still wait in the queue for a member that is away.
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

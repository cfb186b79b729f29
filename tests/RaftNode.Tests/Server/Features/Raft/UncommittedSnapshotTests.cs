using TestServers;
using static RaftNode.Tests.Commands.CommandRunner;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>
/// Tests a snapshot that is fully written while the leader is isolated, so the snapshot thread must wait for the entries to commit.
/// </summary>
public sealed class UncommittedSnapshotTests
{
    private const string Drafts = "snapshot*.new";
    private const string DraftsAndSnapshots = "snapshot*";

    [Fact]
    public async Task A_snapshot_is_finalized_once_its_entries_are_committed()
    {
        await using var group = await InProcess.FormGroupAsync(2, "--raft.election-timeout", "10000");
        var leader = await group.LeaderAsync();
        using var client = await BeginSnapshotAsync(group, leader);

        await SendForTextAsync(leader, "RAFT.DEBUG", "CUTOFF");

        Assert.All(["CUTOFF", "SET", "RAFT.SNAPSHOT"], _ => Assert.Equal("OK", $"{client.Receive()}"));
        Assert.Empty(GetFiles(leader, Drafts));
        Assert.Contains(GetFiles(leader, DraftsAndSnapshots), ContainsValue);
    }

    [Fact]
    public async Task A_snapshot_is_discarded_when_a_new_leader_overwrites_its_entries()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.election-timeout", "1000");
        var leader = await group.LeaderAsync();
        using var client = await BeginSnapshotAsync(group, leader);
        await group.LeaderAsync(except: leader);

        await SendForTextAsync(leader, "RAFT.DEBUG", "CUTOFF");

        await Eventually.Is(() => GetFiles(leader, Drafts).Length == 0);
        Assert.DoesNotContain(GetFiles(leader, DraftsAndSnapshots), ContainsValue);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_embedded_leader_discards_an_uncommitted_snapshot_when_it_stops(bool isKilled)
    {
        await using var group = await InProcess.FormGroupAsync(2);
        var leader = await group.LeaderAsync();
        using var client = await BeginSnapshotAsync(group, leader);

        await (isKilled ? leader.KillAsync() : leader.StopAsync()).WaitAsync(Eventually.DefaultDeadline);

        Assert.DoesNotContain(GetFiles(leader, DraftsAndSnapshots), ContainsValue);
    }

    private static async Task<TestConnection> BeginSnapshotAsync(RaftGroupServers group, RaftNodeProcess leader)
    {
        var others = await Task.WhenAll(group.Servers.Except([leader]).Select(server => InfoAsync(server, "raft_node_id")));
        var client = new TestConnection(leader.Endpoint.Port);

        // Send everything in one packet so that the leader accepts the write before it detects that it is isolated.
        client.SendAll([Words($"RAFT.DEBUG CUTOFF {string.Join(' ', others)}"), Words("SET key uncommitted"), Words("RAFT.SNAPSHOT")]);
        await Eventually.Is(() => GetFiles(leader, Drafts).Any(ContainsValue));
        return client;
    }

    private static bool ContainsValue(string path) => File.ReadAllBytes(path).AsSpan().IndexOf("uncommitted"u8) >= 0;

    private static string[] GetFiles(RaftNodeProcess node, string pattern) =>
        Directory.GetFiles(Path.Combine(node.DataDirectory, "raft"), pattern);
}

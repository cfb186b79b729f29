using TestServers;
using static RaftNode.Tests.Commands.CommandRunner;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Group;

/// <summary>A leader's snapshot that is written whole, and waits for a follower that hangs.</summary>
public sealed class UncommittedSnapshotTests : IAsyncLifetime
{
    private RaftGroupServers _group = null!;
    private RaftNodeProcess _leader = null!;
    private RaftNodeProcess _follower = null!;
    private TestConnection _client = null!;

    public async Task InitializeAsync()
    {
        _group = await InProcess.FormGroupAsync(2, "--raft.election-timeout", "20000");
        _leader = await _group.LeaderAsync();
        _follower = _group.Servers.Single(server => server != _leader);
        _client = new TestConnection(_leader.Endpoint.Port);
        _follower.Pause();
        _client.SendAll([Words("SET key uncommitted"), Words("RAFT.SNAPSHOT")]);
        await Eventually.Is(() => Files("snapshot*.new").Any(HasTheValue));
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _group.DisposeAsync();
    }

    [Fact]
    public async Task It_counts_once_the_follower_has_its_entries()
    {
        var before = await InfoAsync(_leader, "raft_snapshots_created");
        Assert.Single(Files("snapshot*.new"));

        _follower.Resume();

        Assert.Equal(("OK", "OK"), ($"{_client.Receive()}", $"{_client.Receive()}"));
        Assert.NotEqual(before, await InfoAsync(_leader, "raft_snapshots_created"));
        Assert.Empty(Files("snapshot*.new"));
        Assert.Contains(Files("snapshot*"), HasTheValue);
    }

    [Fact]
    public async Task An_embedded_leader_ends_without_it()
    {
        await _leader.KillAsync().WaitAsync(Eventually.DefaultDeadline);

        Assert.DoesNotContain(Files("snapshot*"), HasTheValue);
    }

    private static bool HasTheValue(string path) => File.ReadAllBytes(path).AsSpan().IndexOf("uncommitted"u8) >= 0;

    private string[] Files(string pattern) => Directory.GetFiles(Path.Combine(_leader.Folder, "raft"), pattern);
}

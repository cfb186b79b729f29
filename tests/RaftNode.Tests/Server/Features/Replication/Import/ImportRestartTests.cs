using RaftNode.Tests.Backups;
using RaftNode.Tests.Commands;
using RaftNode.Tests.Server.Features.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Import;

/// <summary>Tests restarting an importing Raft group from its files or restoring it from a backup.</summary>
[Trait("Duration", "Long")]
public sealed class ImportRestartTests : IAsyncLifetime
{
    private readonly ImportServers _servers = new();

    public Task InitializeAsync() => _servers.InitializeAsync();

    public Task DisposeAsync() => _servers.DisposeAsync();

    [Fact]
    public async Task A_partial_snapshot_cannot_be_read_after_a_restart_or_restored_from_a_backup()
    {
        using var cache = await _servers.StallWithinSnapshotAsync();
        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(_servers.Node, "raft_persisted_index")
            != await RaftGroupServers.InfoAsync(_servers.Node, "raft_commit_index"));

        using var backup = new TemporaryDirectory();
        using var folder = new TemporaryDirectory();
        await RestartAsync("--masterauth", "wrong", "--raft.backup", backup.Path);

        await Eventually.Is(async () => (await _servers.ExecuteAsync("INFO replication")).Contains("masterauth", StringComparison.Ordinal));
        Assert.StartsWith("LOADING", await _servers.ExecuteAsync("GET key:1"));
        var timestamp = await _servers.ExecuteAsync("RAFT.BACKUP");
        var error = await Assert.ThrowsAnyAsync<IOException>(() => SingleNodeGroup.RestoreAsync(folder.Path, backup.Path, timestamp));
        Assert.Contains("still importing its master's snapshot", error.Message, StringComparison.Ordinal);

        await _servers.ExecuteAsync($"CONFIG SET masterauth {ImportServers.Password}");
        await _servers.WaitForSameDataAsync();
    }

    [Fact]
    public async Task An_import_resumes_at_its_offset_and_database_after_a_disconnect_and_a_restart()
    {
        await _servers.FollowAsync();
        _servers.Master.Do("SELECT 3", "INCR n", "CLIENT KILL TYPE replica", "INCR n");
        await _servers.WaitForCatchUpAsync();
        Assert.Equal("OK", await _servers.ExecuteAsync("RAFT.SNAPSHOT"));
        _servers.Master.Do("INCR n");
        await _servers.WaitForCatchUpAsync();

        await _servers.Node.KillAsync();
        _servers.Master.Do("INCR n");
        await RestartAsync();

        await _servers.WaitForSameDataAsync();
        Assert.Equal("1", _servers.MasterInfo("sync_full"));
    }

    [Theory]
    [InlineData("PING")]
    [InlineData("RAFT.SNAPSHOT")]
    public async Task A_restarted_group_does_not_copy_a_master_that_restarted_with_older_data(string compaction)
    {
        await _servers.FollowAsync();
        _servers.Master.Do("SET early 1");
        await Eventually.Is(() => _servers.Master.Text("SAVE") == "OK");
        _servers.Master.Do("SET late 1");
        await _servers.WaitForCatchUpAsync();
        var offset = await _servers.InfoAsync("import_offset");
        await _servers.ExecuteAsync(compaction);

        await _servers.Node.KillAsync();
        await _servers.Redis.RestartAsync();
        await RestartAsync();

        await _servers.WaitForStateAsync("stopped");
        Assert.Equal("1", await _servers.InfoAsync("import_data_protected"));
        Assert.Equal("OK", await _servers.ExecuteAsync("REPLICAOF NO ONE"));
        await _servers.ExecuteAsync(compaction);
        await RestartAsync();
        Assert.Equal("1", await _servers.ExecuteAsync("GET late"));
        Assert.Equal(offset, await _servers.InfoAsync("import_ended_offset"));
    }

    [Fact]
    public async Task A_restored_group_has_the_data_and_follows_no_master()
    {
        using var backup = new TemporaryDirectory();
        using var folder = new TemporaryDirectory();
        await RestartAsync("--raft.backup", backup.Path);
        _servers.Master.Do("INCR n");
        await _servers.FollowAsync();

        using var restored = await SingleNodeGroup.RestoreAsync(folder.Path, backup.Path, await _servers.ExecuteAsync("RAFT.BACKUP"));

        Assert.Equal(["2", "none", "1"], [restored.Run("INCR n"), restored.Info("import_state"), _servers.MasterInfo("connected_slaves")!]);
    }

    [Fact]
    public async Task A_read_only_group_does_not_appear_writable_before_its_new_leader_has_committed()
    {
        using var cache = _servers.OpenCache();
        using var client = new TestConnection(_servers.Node.Endpoint.Port);
        client.Send(CommandRunner.Words("SET cached 1"));
        cache.Receive();
        client.Send(CommandRunner.Words("REPLICAOF 127.0.0.1 0"));
        await _servers.WaitForStateAsync("unknown");
        cache.Do("RAFT.CACHE CLOSE");
        await _servers.WaitForStateAsync("connecting");

        await RestartAsync();

        var info = "";
        await Eventually.Is(() => (info = ImportServers.Execute(_servers.Node, "INFO")).Contains("role:master", StringComparison.Ordinal));
        Assert.DoesNotContain("import_state:none", info, StringComparison.Ordinal);
    }

    /// <summary>
    /// Restarts the node with a short election timeout. A restarted node waits for its earlier leases to expire, which would otherwise take
    /// an hour.
    /// </summary>
    private Task RestartAsync(params string[] settings) =>
        _servers.Group.RestartAsync(_servers.Node, ["--raft.election-timeout", "600", .. settings]);
}

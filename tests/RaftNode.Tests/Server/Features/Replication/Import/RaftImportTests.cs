using RaftNode.Tests.Commands;
using RaftNode.Tests.Server.Exchange;
using RaftNode.Tests.Server.Features.Acl;
using RaftNode.Tests.Server.Features.Replication.Master;
using TestServers;
using ScriptedMaster = RaftNode.Tests.Server.Features.Replication.Replica.ScriptedMaster;

namespace RaftNode.Tests.Server.Features.Replication.Import;

/// <summary>
/// Tests a single-node Raft group that imports data from redis-server. Some tests stall commits at a specific entry by using a near cache
/// that doesn't acknowledge invalidations.
/// </summary>
public sealed class RaftImportTests(ImportServers servers) : IClassFixture<ImportServers>, IAsyncLifetime
{
    private readonly TestConnection _master = servers.Master;
    private readonly RaftNodeProcess _node = servers.Group.Servers[0];

    public async Task InitializeAsync()
    {
        await servers.ExecuteAsync("REPLICAOF NO ONE");
        await servers.ExecuteAsync("FLUSHALL");
        _master.Do("SELECT 0", "FLUSHALL", "FUNCTION FLUSH", "CONFIG RESETSTAT", "DEBUG SET-ACTIVE-EXPIRE 0");
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task An_import_replaces_keys_and_functions_and_does_not_store_the_master_password()
    {
        _master.Do("SETRANGE long 1000000 end", "XADD s 1-1 a b", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >", "XDEL s 1-1");
        _master.Do("""FUNCTION LOAD "#!lua name=lib\nredis.register_function('seven', function() return 7 end)" """);
        SampleKeys.Fill(_master, 0, 300);
        Execute("SET former 1");

        await servers.FollowAsync();
        _master.Do("MULTI", "INCR n", "SELECT 1", $"SET long {new string('x', 1_200_000)}", "EXEC");

        await servers.WaitForSameDataAsync();
        Assert.Equal("streaming", await servers.InfoAsync("import_state"));
        Assert.Contains("1-1", Execute("XPENDING s g"), StringComparison.Ordinal);
        Assert.Equal("OK", Execute("REPLICAOF NO ONE"));
        Assert.Equal("7", Execute("FCALL seven 0"));
        Assert.Equal("none", await servers.InfoAsync("import_state"));
        var stored = ImportServers.ReadRaftFiles(_node);
        Assert.Contains("RAFT.IMPORT", stored, StringComparison.Ordinal);
        Assert.DoesNotContain(ImportServers.Password, stored, StringComparison.Ordinal);
    }

    [Fact]
    public async Task All_writes_are_rejected_until_the_import_ends()
    {
        using var blocked = Connect();
        using var queued = Connect();
        using var paused = Connect();
        blocked.Send(CommandRunner.Words("BLPOP list 0"));
        await Eventually.Is(() => Execute("INFO clients").Contains("blocked_clients:1", StringComparison.Ordinal));
        queued.Do("RAFT.ONCE 1 1 0 INCR n", "MULTI", "INCR n");
        Execute("CLIENT PAUSE 600000 WRITE");
        paused.Send(CommandRunner.Words("INCR n"));

        Assert.Equal("OK", Execute("REPLICAOF 127.0.0.1 0"));
        Execute("CLIENT UNPAUSE");

        Assert.StartsWith("UNBLOCKED", blocked.Receive().ToString());
        Assert.All(
            [paused.Receive()
                .ToString(), queued.Text("EXEC"), Execute("RAFT.ONCE 1 2 0 INCR n"), Execute("EVAL \"redis.call('incr', 'n')\" 0")],
            reply => Assert.Contains("READONLY", reply, StringComparison.Ordinal));
        Assert.StartsWith("ERR RAFT.IMPORT is an internal command", Execute("RAFT.IMPORT \"1 none\""));
        Assert.Equal(
            ["1", "1", "OK", "2"], [Execute("RAFT.ONCE 1 1 0 INCR n"), Execute("GET n"), Execute("REPLICAOF NO ONE"), Execute("INCR n")]);
    }

    [Fact]
    public async Task An_expired_key_is_hidden_and_stays_until_the_master_removes_it()
    {
        await servers.FollowAsync();
        _master.Do("SET brief 1 PX 1");
        await servers.WaitForCatchUpAsync();

        await Eventually.Is(() => Execute("EXISTS brief") == "0");
        Execute("WATCH brief");
        Assert.Equal("1", Execute("DBSIZE"));

        await Eventually.Is(() => _master.Text("EXISTS brief") == "0");
        await servers.WaitForCatchUpAsync();
        Assert.Equal("0", Execute("DBSIZE"));
    }

    [Fact]
    public async Task An_offset_is_shown_and_acknowledged_once_it_is_committed_and_near_caches_have_dropped_its_keys()
    {
        await servers.FollowAsync();
        var before = await servers.InfoAsync("import_offset");
        using var cache = servers.OpenCache();

        _master.Do("SET cached 1");

        Assert.Contains("cached", cache.Receive().ToString(), StringComparison.Ordinal);
        Assert.Equal("0", _master.Text("WAIT 1 100"));
        Assert.Equal(before, await servers.InfoAsync("import_offset"));
        cache.Do("RAFT.CACHE CLOSE");
        Assert.Equal("1", _master.Text("WAIT 1 0"));
    }

    [Fact]
    public async Task A_partial_snapshot_is_unreadable_and_is_deleted_when_the_import_ends()
    {
        using var cache = await servers.StallWithinSnapshotAsync();
        using var client = Connect();

        Assert.StartsWith("LOADING", Execute("GET key:1"));
        Assert.Equal("-1", await servers.InfoAsync("import_offset"));
        client.Send(CommandRunner.Words("REPLICAOF NO ONE"));
        await Eventually.Is(() => !servers.HasKeys());
        cache.Do("RAFT.CACHE CLOSE");

        Assert.StartsWith("OK the group is empty", client.Receive().ToString());
        Assert.Equal("0", Execute("DBSIZE"));
    }

    [Fact]
    public async Task A_database_that_the_group_lacks_stops_the_import_before_anything_changes()
    {
        Execute("SET former 1");
        _master.Do("SELECT 20", "SET far 1");
        Execute(servers.ReplicaOf);
        await ExpectStopAsync();
        Assert.Equal("1", Execute("GET former"));

        _master.Do("DEL far", "SELECT 0");
        await servers.FollowAsync();
        _master.Do("SET near 0");
        _master.Do("MULTI", "SET near 1", "SELECT 20", "SET far 1", "EXEC");
        await ExpectStopAsync();
        Assert.Equal("0", Execute("GET near"));

        _master.Do("DEL far", "SELECT 0");
        await servers.FollowAsync();
        Assert.Equal("1", Execute("GET near"));

        async Task ExpectStopAsync()
        {
            await servers.WaitForStateAsync("stopped");
            Assert.Contains("databases", await servers.InfoAsync("import_last_error"), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_command_that_fails_within_a_transaction_leaves_no_offset_to_resume_at()
    {
        using var master = await ScriptedMaster.StartAsync();
        master.Replica.Do("REPLICAOF NO ONE");
        Execute(master.Follow);
        await master.AcceptAsync();

        master.Send(ScriptedMaster.FullSync(ScriptedMaster.OldKey) + ScriptedMaster.Encode("MULTI", "INCR old", "LPUSH old x", "EXEC"));

        await servers.WaitForStateAsync("stopped");
        Assert.Equal("2", Execute("GET old"));
        Assert.Equal("-1", await servers.InfoAsync("import_offset"));
    }

    [Fact]
    public async Task A_snapshot_disconnects_the_replicas_of_the_group_before_they_lose_their_data()
    {
        using var replica = new StreamClient(_node.Endpoint.Port);
        replica.Synchronize();

        await servers.FollowAsync();

        Assert.DoesNotMatch("FLUSHALL|RAFT", replica.ReadToEnd());
    }

    [Fact]
    public void A_rejected_RAFT_ONCE_script_can_be_retried_once_the_group_is_writable()
    {
        const string Once = "RAFT.ONCE 2 1 0 EVAL \"return redis.call('incr', 'n')\" 0";
        Execute("REPLICAOF 127.0.0.1 0");

        Assert.StartsWith("READONLY", Execute(Once));
        Assert.Equal(["OK", "1", "1"], [Execute("REPLICAOF NO ONE"), Execute(Once), Execute(Once)]);
    }

    [Fact]
    public async Task A_large_write_in_chunked_replication_is_rejected_when_the_group_becomes_read_only()
    {
        using var cache = servers.OpenCache();
        using var stalling = Connect();
        using var writer = Connect();
        using var administrator = Connect();
        Execute("CONFIG RESETSTAT");
        var before = await LastIndexAsync();
        stalling.Send(CommandRunner.Words("SET cached 1"));
        cache.Receive();
        writer.Send(CommandRunner.Words($"SET long {new string('x', 6_000_000)}"));
        await Eventually.Is(async () => await LastIndexAsync() > before + 1);

        administrator.Send(CommandRunner.Words("REPLICAOF 127.0.0.1 0"));
        await Eventually.Is(() => Execute("INFO commandstats").Contains("cmdstat_replicaof", StringComparison.Ordinal));
        cache.Do("RAFT.CACHE CLOSE");

        Assert.StartsWith("READONLY", writer.Receive().ToString());
        Assert.Equal("0", Execute("EXISTS long"));

        async Task<long> LastIndexAsync() => long.Parse((await RaftGroupServers.InfoAsync(_node, "raft_persisted_index"))!);
    }

    [Fact]
    public async Task A_master_that_changes_its_replication_id_without_a_restart_is_copied_again()
    {
        _master.Do("SET early 1");
        await servers.FollowAsync();

        _master.Do("MULTI", "DEBUG CHANGE-REPL-ID", "CLIENT KILL TYPE replica", "SET late 1", "EXEC");

        await servers.WaitForSameDataAsync();
        Assert.Equal("2", servers.MasterInfo("sync_full"));
    }

    [Fact]
    public void A_group_cannot_import_from_one_of_its_own_nodes() =>
        Assert.StartsWith("ERR REPLICAOF cannot target a node", Execute($"REPLICAOF 127.0.0.1 {_node.Endpoint.Port}"));

    private string Execute(string line) => ImportServers.Execute(_node, line);

    private TestConnection Connect() => new(_node.Endpoint.Port);
}

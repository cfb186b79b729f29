using RaftNode.Tests.Commands;
using TestServers;
using static RaftNode.Tests.Server.Features.Replication.Replica.ScriptedMaster;

namespace RaftNode.Tests.Server.Features.Replication.Replica;

public sealed class ScriptedMasterTests
{
    [Fact]
    public async Task An_interrupted_transaction_is_requested_again_and_applied_once_in_its_database()
    {
        using var master = await StartAsync();
        await master.ApplyAsync("SELECT 3", "INCR n");
        var half = Encode("MULTI", "INCR n");
        master.Send(half);
        await master.Replica.WaitForInfoAsync("slave_read_repl_offset", $"{master.Offset + half.Length}");

        Assert.Equal($"PSYNC {Id} {master.Offset + 1}", await master.AcceptAsync());
        master.Send($"+CONTINUE {new string('a', 40)}\r\n");
        await master.ApplyAsync("MULTI", "INCR n", "INCR n", "EXEC");

        master.Replica.Do("SELECT 3");
        Assert.Equal("3", master.Replica.GetText("GET n"));
        Assert.Equal(new string('a', 40), master.Replica.InfoField("master_replid"));
    }

    [Theory]
    [InlineData("JSON.SET is not a supported write command", "MULTI", "DEL old", "JSON.SET k $ 1", "EXEC")]
    [InlineData("Increase the 'databases' setting", "MULTI", "DEL old", "SELECT 16", "EXEC")]
    [InlineData("LPUSH failed in database 0: WRONGTYPE", "LPUSH old x")]
    [InlineData("SET failed", "SET old 2 NOVEL")]
    [InlineData("SHUTDOWN is not a supported write command", "SHUTDOWN")]
    public async Task A_command_that_cannot_be_applied_stops_the_link_until_REPLICAOF(string cause, params string[] lines)
    {
        using var master = await StartAsync();
        master.Send(Encode([.. lines, "DEL old"]));

        await master.Replica.WaitForInfoAsync("master_link_stopped", "1");
        Assert.Contains(cause, master.Replica.InfoField("master_link_error"), StringComparison.Ordinal);
        Assert.Contains(master.Logs.Entries, line => line.Text.Contains(cause, StringComparison.Ordinal));
        Assert.Equal(("1", "0"), (master.Replica.GetText("GET old"), master.Replica.InfoField("slave_repl_offset")));
        master.Replica.Do(master.Follow);
        Assert.DoesNotContain(Id, await master.AcceptAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_truncated_snapshot_or_one_with_an_unknown_type_leaves_the_old_data()
    {
        using var master = await StartAsync();
        await master.AcceptAsync();
        master.Send(FullSync("\0\u0001a\u00011")[..^10]);
        await master.Replica.WaitForInfoAsync("master_sync_left_bytes", "10");

        Assert.Equal($"PSYNC {Id} 1", await master.AcceptAsync());
        master.Send(FullSync("\0\u0001a\u00011\u0063\u0005novel\u00011"));

        await master.Replica.WaitForInfoAsync("master_link_error", "'novel'");
        Assert.Equal(("1", "1"), (master.Replica.GetText("GET old"), master.Replica.GetText("DBSIZE")));
        Assert.Empty(Directory.GetFiles(master.Replica.Execute("CONFIG GET dir").AsArray()[1].AsString()!));
    }

    [Fact]
    public async Task A_snapshot_invalidates_watches_and_caches_and_selects_the_stream_database()
    {
        using var master = await StartAsync();
        using var cache = master.Server.Connect();
        cache.Do("HELLO 3", "CLIENT TRACKING ON", "GET old");
        master.Replica.Do("WATCH a");

        await master.AcceptAsync();
        master.Send(FullSync("\u00fa\u000erepl-stream-db\u00015\0\u0001a\u00011"));
        await master.ApplyAsync("SET five 5");

        Assert.Equal("invalidate", cache.Receive().AsArray()[0].AsString());
        master.Replica.Do("MULTI");
        Assert.Null(master.Replica.GetText("EXEC"));
        Assert.Null(master.Replica.GetText("GET old"));
        Assert.StartsWith("keys=1,", master.Replica.InfoField("db5"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Expired_keys_and_fields_are_hidden_and_stay_until_the_master_removes_them()
    {
        using var master = await StartAsync("maxmemory 1", "maxmemory-policy allkeys-random");
        await master.ApplyAsync("SET n 5 PXAT 1", "HSET h f 5 g 5", "HPEXPIREAT h 1 FIELDS 1 f");
        Assert.Null(master.Replica.GetText("GET n"));
        Assert.Null(master.Replica.GetText("HGET h f"));

        await master.ApplyAsync("INCR n", "PERSIST n", "HPERSIST h FIELDS 1 f", "PEXPIREAT old 1");

        Assert.Equal(
            ("6", "5", "3"), (master.Replica.GetText("GET n"), master.Replica.GetText("HGET h f"), master.Replica.GetText("DBSIZE")));
        master.Replica.Do("CONFIG SET maxmemory 0", "REPLICAOF NO ONE");
        await Eventually.Is(() => master.Replica.GetText("DBSIZE") == "2");
    }

    [Fact]
    public async Task A_key_that_expires_during_the_transfer_is_still_available_to_the_stream()
    {
        const string ExpiresIn1970 = "\u00fc\u0001\0\0\0\0\0\0\0";
        using var master = new ScriptedMaster();
        await master.AcceptAsync();
        master.Send(FullSync(ExpiresIn1970 + OldKey));

        await master.ApplyAsync("PERSIST old");

        Assert.Equal("1", master.Replica.GetText("GET old"));
    }

    [Fact]
    public async Task A_writable_replica_expires_its_own_keys_and_evicts_if_configured()
    {
        using var master = await StartAsync("slave-read-only no");
        await master.ApplyAsync("PEXPIREAT old 1");
        master.Replica.Do("SET own 1 PX 1");
        await master.Replica.WaitForInfoAsync("expired_keys", "1");
        await master.ApplyAsync("PERSIST old");
        Assert.Equal("1", master.Replica.GetText("GET old"));

        master.Replica.Do("CONFIG SET maxmemory 1 maxmemory-policy allkeys-random replica-ignore-maxmemory no");
        await master.Replica.WaitForInfoAsync("evicted_keys", "1");
    }

    [Fact]
    public async Task The_stream_reaches_subscribers_and_blocked_readers()
    {
        using var master = await StartAsync("notify-keyspace-events KA");
        using var subscriber = master.Server.Connect();
        using var reader = master.Server.Connect();
        subscriber.Do("PSUBSCRIBE *");
        reader.Send(CommandRunner.Words("XREAD BLOCK 0 STREAMS s $"));
        await master.Replica.WaitForInfoAsync("blocked_clients", "1");

        await master.ApplyAsync("PUBLISH news hello", "XADD s 1-1 f v", "DEL s");

        Assert.Equal("hello", subscriber.Receive().AsArray()[3].AsString());
        Assert.Equal("xadd", subscriber.Receive().AsArray()[3].AsString());
        Assert.Single(reader.Receive().AsArray());
    }

    [Fact]
    public async Task Commands_of_newer_and_older_masters_reach_watchers_and_the_append_only_file()
    {
        using var master = await StartAsync("appendonly yes");
        await master.ApplyAsync("XADD s 1-1 f v", "XADD s 1-2 f v", "EVAL redis.call('INCR','old') 0");
        master.Replica.Do("WATCH s", "MULTI");
        await master.ApplyAsync("XDELEX s DELREF IDS 1 1-1", "HSETEX h PXAT 99999999999999 FIELDS 1 f v");
        Assert.Null(master.Replica.GetText("EXEC"));

        await master.Replica.WaitForInfoAsync("aof_rewrite_in_progress", "0");
        master.Replica.Do("DEBUG LOADAOF");

        Assert.Equal(("1", "2"), (master.Replica.GetText("XLEN s"), master.Replica.GetText("GET old")));
        Assert.Equal(99999999999999, master.Replica.Execute("HPEXPIRETIME h FIELDS 1 f").AsArray()[0].AsInt64());
    }

    [Fact]
    public async Task An_unresponsive_master_times_out_and_stale_reads_are_rejected_if_configured()
    {
        using var master = await StartAsync("replica-serve-stale-data no");
        using var late = master.Server.Connect();
        late.Do("MULTI", "GET old");
        master.Replica.Do("CONFIG SET repl-timeout 1");

        await master.Replica.WaitForInfoAsync("master_link_error", "repl-timeout");

        Assert.StartsWith("MASTERDOWN", master.Replica.GetText("GET old"), StringComparison.Ordinal);
        Assert.StartsWith("MASTERDOWN", master.Replica.GetText("EVAL \"return 1\" 0"), StringComparison.Ordinal);
        Assert.Equal("1", master.Replica.GetText("EVAL \"#!lua flags=no-writes,allow-stale\\nreturn 1\" 0"));
        Assert.Contains("MASTERDOWN", late.GetText("EXEC"), StringComparison.Ordinal);
    }
}

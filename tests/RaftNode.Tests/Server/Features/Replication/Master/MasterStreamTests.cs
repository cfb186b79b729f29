using RaftNode.Tests.Commands;
using RaftNode.Tests.Server.Features.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Master;

public sealed class MasterStreamTests : IDisposable
{
    private readonly InProcessServer _server = new("repl-ping-replica-period 3600", "enable-debug-command yes");
    private readonly TestConnection _master;
    private readonly StreamClient _replica;

    public MasterStreamTests()
    {
        _master = _server.Connect();
        _replica = new StreamClient(_server.Port);
        _replica.Execute("REPLCONF listening-port 7000 ip-address replica.example");
        _replica.Synchronize();
    }

    public void Dispose()
    {
        _replica.Dispose();
        _master.Dispose();
        _server.Dispose();
        Assert.Null(_server.Failure);
    }

    [Fact]
    public void The_stream_contains_writes_and_published_messages_but_no_replies()
    {
        _replica.Send("PING");
        _master.Do("SET a 1", "GET a", "PUBLISH c m", "MULTI", "INCR a", "SELECT 3", "INCRBYFLOAT b 1.5", "EXEC");

        Assert.Equal(["SELECT 0", "SET a 1", "PUBLISH c m", "MULTI", "INCR a", "SELECT 3", "SET b 1.5 KEEPTTL", "EXEC"], _replica.Next(8));
        Assert.Equal(_replica.Offset, _master.Number("master_repl_offset"));
    }

    [Fact]
    public void Published_messages_are_not_written_to_the_AOF()
    {
        using var server = new InProcessServer("appendonly yes", "appendfsync always");
        using var master = server.Connect();
        using var replica = new StreamClient(server.Port);
        replica.Synchronize();
        var size = master.Number("aof_current_size");

        master.Do("PUBLISH c m");

        Assert.Equal(size, master.Number("aof_current_size"));
    }

    [Fact]
    public void A_reconnecting_replica_receives_only_the_commands_it_missed()
    {
        _master.Do("SET a 1");
        _replica.Next(2);
        Assert.Equal("1", _master.Text("CLIENT KILL TYPE replica"));
        _master.Do("SET b 2");
        using var again = new StreamClient(_server.Port);

        Assert.Equal("+CONTINUE", again.Execute($"PSYNC {_replica.Id} {_replica.Offset + 1}"));
        Assert.Equal("SET b 2", again.Next());
        Assert.Equal((1, 1), (_master.Number("sync_full"), _master.Number("sync_partial_ok")));
    }

    [Fact]
    public void The_previous_replication_ID_is_valid_only_up_to_the_promotion_offset()
    {
        _master.Do("REPLICAOF 127.0.0.1 0", "REPLICAOF NO ONE", "SET a 1");
        using var caughtUp = new StreamClient(_server.Port);
        using var ahead = new StreamClient(_server.Port);

        Assert.Equal("+CONTINUE", caughtUp.Execute($"PSYNC {_replica.Id} {_replica.Offset + 1}"));
        Assert.StartsWith("+FULLRESYNC", ahead.Execute($"PSYNC {_replica.Id} {_replica.Offset + 2}"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(long.MaxValue)]
    [InlineData(long.MinValue)]
    public void An_offset_outside_the_backlog_gets_a_snapshot(long offset)
    {
        _master.Do("CLIENT KILL TYPE replica");
        _master.WriteMegabytes(2);
        using var again = new StreamClient(_server.Port);

        Assert.StartsWith("+FULLRESYNC", again.Execute($"PSYNC {_replica.Id} {offset}"));
        Assert.Equal(1, _master.Number("sync_partial_err"));
    }

    [Fact]
    public async Task Slow_replicas_share_their_memory_and_are_disconnected_at_their_limit()
    {
        using var second = new StreamClient(_server.Port);
        second.Synchronize();

        _master.WriteMegabytes(32);
        Assert.InRange(_master.Number("mem_total_replication_buffers"), 8 << 20, 33 << 20);
        _master.Do("CONFIG SET client-output-buffer-limit \"replica 4mb 0 0\"");

        await _master.WaitForFieldAsync("connected_slaves", "0");
        await Eventually.Is(() => _master.Number("mem_total_replication_buffers") < 2 << 20);
    }

    [Fact]
    public void WAIT_counts_a_replica_once_it_has_acknowledged_the_write()
    {
        _replica.Send("REPLCONF ACK 0");
        _master.Do("SET a 1");
        Assert.Equal("0", _master.Text("WAIT 1 1"));

        _master.Send(CommandRunner.Words("WAIT 1 0"));
        Assert.Equal("REPLCONF GETACK *", _replica.Next(3)[^1]);
        _replica.Send($"REPLCONF ACK {_replica.Offset}");

        Assert.Equal("1", _master.Receive().ToString());
        Assert.StartsWith($"ip=replica.example,port=7000,state=online,offset={_replica.Offset},", _master.Field("slave0"));
    }

    [Fact]
    public void A_write_pause_freezes_the_offset_and_pings_resume_after_it()
    {
        _master.Do("MULTI", "SET a 1 PX 1", "CLIENT PAUSE 600000 WRITE", "CONFIG SET repl-ping-replica-period 1", "EXEC");
        var offset = _master.Number("master_repl_offset");

        _master.Do("WAIT 1 1300", "GET a");

        Assert.Equal(offset, _master.Number("master_repl_offset"));
        _master.Do("CLIENT UNPAUSE");
        Assert.Contains("PING", _replica.Next(4));
    }

    [Fact]
    public async Task An_unresponsive_replica_is_disconnected_and_min_replicas_rejects_writes()
    {
        _master.Do("CONFIG SET min-replicas-to-write 1 min-slaves-max-lag 3600");
        await _master.WaitForFieldAsync("min_slaves_good_slaves", "1");
        _master.Do("SET a 1", "CONFIG SET repl-timeout 1");

        _replica.ReadToEnd();

        Assert.Contains("NOREPLICAS", _master.Text("SET a 2"));
        Assert.Contains("NOREPLICAS", _master.Text("EVAL \"return redis.call('del', 'a')\" 0"));
        Assert.Contains("NOREPLICAS", _master.Text("EVAL \"#!lua\\nreturn 1\" 0"));
        Assert.Equal("1", _master.Text("GET a"));
    }

    [Fact]
    public void Field_expiration_is_sent_only_to_replicas_known_to_support_it()
    {
        using var newer = new StreamClient(_server.Port);
        using var again = new StreamClient(_server.Port);
        newer.Execute("REPLCONF capa field-expiry");
        newer.Synchronize();

        _master.Do("HSET h f v", "HEXPIRE h 1000 FIELDS 1 f");

        Assert.StartsWith("HPEXPIREAT", newer.Next(3)[^1]);
        Assert.DoesNotContain("HPEXPIREAT", _replica.ReadToEnd());
        Assert.StartsWith("+FULLRESYNC", again.Execute($"PSYNC {_replica.Id} 1"));
        Assert.StartsWith("REDIS0012", again.ReadSnapshot());
        _master.Do("HPERSIST h FIELDS 1 f");
        Assert.StartsWith("HPERSIST", again.Next(2)[^1]);
    }

    [Theory]
    [InlineData("DEBUG RELOAD")]
    [InlineData("DEBUG CHANGE-REPL-ID")]
    public void A_reload_or_a_new_replication_ID_disconnects_replicas(string command)
    {
        _master.Do(command);

        Assert.Empty(_replica.ReadToEnd());
        Assert.NotEqual(_replica.Id, _master.Field("master_replid"));
    }

    [Fact]
    public void SYNC_fails_with_the_cause_if_the_snapshot_cannot_be_written()
    {
        Directory.Delete(_master.Execute("CONFIG GET dir").AsArray()[1].ToString(), recursive: true);
        using var second = new StreamClient(_server.Port);

        Assert.StartsWith("-ERR failed to write the snapshot to the master's disk", second.Execute("SYNC"));
        Directory.CreateDirectory(_master.Execute("CONFIG GET dir").AsArray()[1].ToString());
    }

    [Fact]
    public void A_disconnected_replica_rejects_PSYNC_and_transactions_that_need_the_master_link()
    {
        using var other = _server.Connect();
        other.Do("MULTI", "PING", "TIME");

        _master.Do("REPLICAOF 127.0.0.1 0");
        Assert.Contains("NOMASTERLINK", _master.Text("PSYNC ? -1"));
        _master.Do("CONFIG SET replica-serve-stale-data no");

        Assert.Contains("MASTERDOWN", other.Text("EXEC"));
    }

    [Fact]
    public void FAILOVER_pauses_writes_until_it_times_out_on_a_lagging_replica()
    {
        _master.Do("FAILOVER TO replica.example 7000 TIMEOUT 50", "SET a 1");

        Assert.Equal(("master", "no-failover"), (_master.Field("role"), _master.Field("master_failover_state")));
    }

    [Fact]
    public void FAILOVER_pauses_eviction()
    {
        _master.Do("SET a 1", "FAILOVER", "CONFIG SET maxmemory-policy allkeys-random maxmemory 1");

        Assert.Equal("1", _master.Text("GET a"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_shutdown_pauses_writes_and_waits_for_the_replica_to_catch_up(bool isSignal)
    {
        using var writer = _server.Connect();
        using var admin = _server.Connect();
        _master.Do("CONFIG SET shutdown-timeout 3600", "SET a 1");

        Action end = isSignal ? _server.RequestShutdown : () => admin.Send(CommandRunner.Words("SHUTDOWN"));
        end();

        Assert.Equal("REPLCONF GETACK *", _replica.Next(3)[^1]);
        writer.Send(CommandRunner.Words("SET a 2"));
        await _master.WaitForFieldAsync("blocked_clients", isSignal ? "1" : "2");
        Assert.Equal(("0", "1"), (_master.Text("WAIT 1 250"), _master.Text("GET a")));
        _replica.Send($"REPLCONF ACK {_replica.Offset}");
        Assert.DoesNotContain("SET", _replica.ReadToEnd());
    }

    [Fact]
    public void SHUTDOWN_ABORT_fails_a_waiting_shutdown_and_lets_writes_through()
    {
        using var admin = _server.Connect();
        _master.Do("CONFIG SET shutdown-timeout 3600");
        admin.Send(CommandRunner.Words("SHUTDOWN"));
        _replica.Next();

        _master.Do("SHUTDOWN ABORT", "SET a 1");

        Assert.Contains("Errors trying to SHUTDOWN", admin.Receive().ToString());
    }

    [Theory]
    [InlineData("SHUTDOWN", 1)]
    [InlineData("SHUTDOWN NOW", 3600)]
    public async Task A_lagging_replica_does_not_prevent_shutdown(string command, int seconds)
    {
        _master.Do($"CONFIG SET shutdown-timeout {seconds} repl-timeout 3600");

        _master.Send(CommandRunner.Words(command));

        await Eventually.Is(() => !_server.IsRunning, MasterConnections.WaitTimeout);
    }

    [Theory]
    [InlineData("PSYNC ? x", "not an integer")]
    [InlineData("PSYNC ? -1 FAILOVER", "can't be sent to a master")]
    [InlineData("REPLCONF capa", "syntax error")]
    [InlineData("REPLCONF colour red", "Unrecognized REPLCONF option: colour")]
    [InlineData("REPLCONF ip-address \"a\\r\\nrole:slave\"", "must be an IP address")]
    [InlineData("FAILOVER TO replica.example 7001", "is not a replica")]
    [InlineData("FAILOVER FORCE", "requires both")]
    [InlineData("FAILOVER TIMEOUT 0", "greater than 0")]
    [InlineData("FAILOVER ABORT", "No failover in progress")]
    public void An_invalid_replication_command_is_rejected_with_the_cause(string request, string cause) =>
        Assert.Contains(cause, _master.Text(request));
}

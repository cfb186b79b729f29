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
        _replica.Ask("REPLCONF listening-port 7000 ip-address replica.example");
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
    public void The_stream_has_changes_and_messages_and_no_replies()
    {
        _replica.Send("PING");
        _master.Do("SET a 1", "GET a", "PUBLISH c m", "MULTI", "INCR a", "SELECT 3", "INCRBYFLOAT b 1.5", "EXEC");

        Assert.Equal(["SELECT 0", "SET a 1", "PUBLISH c m", "MULTI", "INCR a", "SELECT 3", "SET b 1.5 KEEPTTL", "EXEC"], _replica.Next(8));
        Assert.Equal(_replica.Offset, _master.Number("master_repl_offset"));
    }

    [Fact]
    public void Messages_for_replicas_stay_out_of_the_append_only_file()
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
    public void A_replica_that_returns_gets_only_the_commands_that_it_has_missed()
    {
        _master.Do("SET a 1");
        _replica.Next(2);
        Assert.Equal("1", _master.Text("CLIENT KILL TYPE replica"));
        _master.Do("SET b 2");
        using var again = new StreamClient(_server.Port);

        Assert.Equal("+CONTINUE", again.Ask($"PSYNC {_replica.Id} {_replica.Offset + 1}"));
        Assert.Equal("SET b 2", again.Next());
        Assert.Equal((1, 1), (_master.Number("sync_full"), _master.Number("sync_partial_ok")));
    }

    [Fact]
    public void A_former_id_continues_only_up_to_the_promotion()
    {
        _master.Do("REPLICAOF 127.0.0.1 0", "REPLICAOF NO ONE", "SET a 1");
        using var level = new StreamClient(_server.Port);
        using var ahead = new StreamClient(_server.Port);

        Assert.Equal("+CONTINUE", level.Ask($"PSYNC {_replica.Id} {_replica.Offset + 1}"));
        Assert.StartsWith("+FULLRESYNC", ahead.Ask($"PSYNC {_replica.Id} {_replica.Offset + 2}"));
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

        Assert.StartsWith("+FULLRESYNC", again.Ask($"PSYNC {_replica.Id} {offset}"));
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

        await _master.ShowsAsync("connected_slaves", "0");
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
    public void A_pause_of_writes_stops_the_offset_and_pings_follow_it()
    {
        _master.Do("MULTI", "SET a 1 PX 1", "CLIENT PAUSE 600000 WRITE", "CONFIG SET repl-ping-replica-period 1", "EXEC");
        var offset = _master.Number("master_repl_offset");

        _master.Do("WAIT 1 1300", "GET a");

        Assert.Equal(offset, _master.Number("master_repl_offset"));
        _master.Do("CLIENT UNPAUSE");
        Assert.Contains("PING", _replica.Next(4));
    }

    [Fact]
    public async Task A_silent_replica_is_disconnected_and_writes_that_need_it_are_refused()
    {
        _master.Do("CONFIG SET min-replicas-to-write 1 min-slaves-max-lag 3600");
        await _master.ShowsAsync("min_slaves_good_slaves", "1");
        _master.Do("SET a 1", "CONFIG SET repl-timeout 1");

        _replica.Rest();

        Assert.Contains("NOREPLICAS", _master.Text("SET a 2"));
        Assert.Contains("NOREPLICAS", _master.Text("EVAL \"return redis.call('del', 'a')\" 0"));
        Assert.Contains("NOREPLICAS", _master.Text("EVAL \"#!lua\\nreturn 1\" 0"));
        Assert.Equal("1", _master.Text("GET a"));
    }

    [Fact]
    public void Field_expiry_reaches_only_replicas_that_are_known_to_have_it()
    {
        using var newer = new StreamClient(_server.Port);
        using var again = new StreamClient(_server.Port);
        newer.Ask("REPLCONF capa field-expiry");
        newer.Synchronize();

        _master.Do("HSET h f v", "HEXPIRE h 1000 FIELDS 1 f");

        Assert.StartsWith("HPEXPIREAT", newer.Next(3)[^1]);
        Assert.DoesNotContain("HPEXPIREAT", _replica.Rest());
        Assert.StartsWith("+FULLRESYNC", again.Ask($"PSYNC {_replica.Id} 1"));
        Assert.StartsWith("REDIS0012", again.Snapshot());
        _master.Do("HPERSIST h FIELDS 1 f");
        Assert.StartsWith("HPERSIST", again.Next(2)[^1]);
    }

    [Theory]
    [InlineData("DEBUG RELOAD")]
    [InlineData("DEBUG CHANGE-REPL-ID")]
    public void A_break_in_the_history_ends_the_stream(string command)
    {
        _master.Do(command);

        Assert.Empty(_replica.Rest());
        Assert.NotEqual(_replica.Id, _master.Field("master_replid"));
    }

    [Fact]
    public void A_snapshot_that_cannot_be_written_is_refused_with_its_cause()
    {
        Directory.Delete(_master.Ask("CONFIG GET dir").AsArray()[1].ToString(), recursive: true);
        using var second = new StreamClient(_server.Port);

        Assert.StartsWith("-ERR failed to write the snapshot to the master's disk", second.Ask("SYNC"));
        Directory.CreateDirectory(_master.Ask("CONFIG GET dir").AsArray()[1].ToString());
    }

    [Fact]
    public void A_replica_without_its_master_refuses_replicas_and_a_transaction_with_any_command_that_needs_the_link()
    {
        using var other = _server.Connect();
        other.Do("MULTI", "PING", "TIME");

        _master.Do("REPLICAOF 127.0.0.1 0");
        Assert.Contains("NOMASTERLINK", _master.Text("PSYNC ? -1"));
        _master.Do("CONFIG SET replica-serve-stale-data no");

        Assert.Contains("MASTERDOWN", other.Text("EXEC"));
    }

    [Fact]
    public void FAILOVER_holds_writes_until_it_gives_up_a_replica_that_does_not_catch_up()
    {
        _master.Do("FAILOVER TO replica.example 7000 TIMEOUT 50", "SET a 1");

        Assert.Equal(("master", "no-failover"), (_master.Field("role"), _master.Field("master_failover_state")));
    }

    [Fact]
    public void FAILOVER_holds_eviction_too()
    {
        _master.Do("SET a 1", "FAILOVER", "CONFIG SET maxmemory-policy allkeys-random maxmemory 1");

        Assert.Equal("1", _master.Text("GET a"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_shutdown_holds_writes_and_waits_until_the_replica_has_the_earlier_ones(bool isSignal)
    {
        using var writer = _server.Connect();
        using var ender = _server.Connect();
        _master.Do("CONFIG SET shutdown-timeout 3600", "SET a 1");

        Action end = isSignal ? _server.Signal : () => ender.Send(CommandRunner.Words("SHUTDOWN"));
        end();

        Assert.Equal("REPLCONF GETACK *", _replica.Next(3)[^1]);
        writer.Send(CommandRunner.Words("SET a 2"));
        await _master.ShowsAsync("blocked_clients", isSignal ? "1" : "2");
        Assert.Equal(("0", "1"), (_master.Text("WAIT 1 250"), _master.Text("GET a")));
        _replica.Send($"REPLCONF ACK {_replica.Offset}");
        Assert.DoesNotContain("SET", _replica.Rest());
    }

    [Fact]
    public void SHUTDOWN_ABORT_fails_a_waiting_shutdown_and_lets_writes_through()
    {
        using var ender = _server.Connect();
        _master.Do("CONFIG SET shutdown-timeout 3600");
        ender.Send(CommandRunner.Words("SHUTDOWN"));
        _replica.Next();

        _master.Do("SHUTDOWN ABORT", "SET a 1");

        Assert.Contains("Errors trying to SHUTDOWN", ender.Receive().ToString());
    }

    [Theory]
    [InlineData("SHUTDOWN", 1)]
    [InlineData("SHUTDOWN NOW", 3600)]
    public async Task A_replica_that_never_catches_up_does_not_keep_the_master_alive(string command, int seconds)
    {
        _master.Do($"CONFIG SET shutdown-timeout {seconds} repl-timeout 3600");

        _master.Send(CommandRunner.Words(command));

        await Eventually.Is(() => !_server.IsRunning, MasterConnections.Patience);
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
    public void A_wrong_request_is_refused_with_its_cause(string request, string cause) => Assert.Contains(cause, _master.Text(request));
}

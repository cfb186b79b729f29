using System.Text;
using RaftNode.Server.Features.Replication.Link;
using RaftNode.Server.Features.Replication.Shared;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Replica;

public sealed class DataProtectionTests
{
    /// <summary>
    /// A replica's data set of three keys, one with a TTL, at offset 100 of replication ID "old", received from a master with run ID
    /// "first".
    /// </summary>
    private static readonly ReplicaCopy Copy = new(new("old", 100), "first", Keys: 3, ExpiringKeys: 1, IsInGroup: false);

    [Theory]
    [InlineData("backlog overflow", "old", 500, "")]
    [InlineData("expired backlog", "new", 100, "run_id:first role:master")]
    [InlineData("restarted Raft node", "new", 0, "run_id:second raft_dbid:first")]
    [InlineData("complete RDB file", "new", 900, "run_id:second master_replid2:old second_repl_offset:101")]
    [InlineData("lagging replica", "new", 90, "run_id:second master_replid2:old second_repl_offset:91 total_net_repl_input_bytes:9")]
    [InlineData("two failovers", "new", 500, "run_id:second master_replid2:other total_net_repl_input_bytes:9")]
    [InlineData("append-only file", "new", 0, "run_id:second aof_enabled:1 db0:keys=1,expires=0 db9:keys=1,expires=0")]
    public void An_ordinary_full_resync_is_accepted(string cause, string id, long offset, string info) =>
        Assert.True(Check(Copy, id, offset, info) is null, cause);

    [Theory]
    [InlineData("empty", 0, "run_id:second")]
    [InlineData("older RDB file and new writes", 900, "run_id:second master_replid2:old second_repl_offset:100 db0:keys=9,expires=0")]
    [InlineData("empty append-only file", 0, "run_id:second aof_enabled:1")]
    [InlineData("older append-only file", 0, "run_id:second aof_enabled:1 db0:keys=5,expires=4")]
    [InlineData("replica of a restarted master", 14, "run_id:first role:slave")]
    [InlineData("another Raft group", 500, "raft_dbid:second")]
    [InlineData("INFO is denied", 500, "-NOPERM")]
    public void A_master_that_may_have_lost_data_is_rejected(string cause, long offset, string info) =>
        Assert.True(Check(Copy, "new", offset, info) is DataProtectedException, cause);

    [Fact]
    public void A_group_does_not_trust_an_append_only_file() => Assert.IsType<DataProtectedException>(
        Check(Copy with { IsInGroup = true }, "new", 0, "run_id:second aof_enabled:1 db0:keys=3,expires=1"));

    [Fact]
    public void A_master_that_is_behind_in_the_same_stream_is_retried() => Assert.IsType<IOException>(Check(Copy, "old", 99, ""));

    [Fact]
    public void An_empty_replica_accepts_any_master() => Assert.Null(Check(Copy with { Keys = 0 }, "new", 0, "run_id:second"));

    [Fact]
    public void A_bulk_reply_is_returned_only_when_it_is_complete()
    {
        var (input, replies) = (new MasterInput(), new List<string>());
        foreach (var next in Encoding.ASCII.GetBytes("$7\r\na:1\r\n\r\n\r\n$0\r\n\r\n+OK\r\n"))
        {
            input.Reserve()[0] = next;
            input.Advance(1);
            replies.AddRange(input.ReadReply() is { } reply ? [reply] : []);
        }

        Assert.Equal(["$7\r\na:1\r\n\r\n", "$0\r\n", "+OK"], replies);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_replica_keeps_its_data_when_the_master_restarts_until_REPLICAOF(bool hasFile)
    {
        await using var redis = await RedisProcess.StartAsync("repl-diskless-sync yes");
        var follow = $"replicaof 127.0.0.1 {redis.Endpoint.Port}";
        using var server = new InProcessServer("enable-debug-command yes", "replica-protect-data yes", follow);
        using var replica = server.Connect();
        using (var first = new TestConnection(redis.Endpoint.Port))
        {
            await replica.WaitForSyncAsync(first);
            first.Do("SET early 1");

            // Retry, because SAVE fails until the child process for the full resynchronization has exited.
            await Eventually.Is(() => !hasFile || first.GetText("SAVE") == "OK");
            first.Do("SET late 1");
            await replica.WaitForSyncAsync(first);
        }

        await redis.RestartAsync();

        await replica.WaitForInfoAsync("master_link_data_protected", "1");
        Assert.Equal("2", replica.GetText("DBSIZE"));
        using var second = new TestConnection(redis.Endpoint.Port);
        replica.Do(follow);
        await replica.WaitForSyncAsync(second);
        Assert.Null(replica.GetText("GET late"));
    }

    [Theory]
    [InlineData("appendonly yes", "replica-protect-data yes", "1")]
    [InlineData("appendonly no", "", "0")]
    public async Task A_restarted_master_is_followed_if_it_kept_its_keys_or_protection_is_off(string line, string setting, string keys)
    {
        await using var redis = await RedisProcess.StartAsync("repl-diskless-sync yes", line);
        using var server = new InProcessServer(
            "enable-debug-command yes", $"replicaof 127.0.0.1 {redis.Endpoint.Port}", setting);
        using var replica = server.Connect();
        using (var first = new TestConnection(redis.Endpoint.Port))
        {
            first.Do("SET key 1");
            await replica.WaitForSyncAsync(first);
        }

        await redis.RestartAsync();

        using var second = new TestConnection(redis.Endpoint.Port);
        await second.WaitForInfoAsync("connected_slaves", "1");
        await replica.WaitForSyncAsync(second);
        Assert.Equal(keys, replica.GetText("DBSIZE"));
    }

    private static Exception? Check(ReplicaCopy copy, string id, long offset, string info)
    {
        var master = new MasterInfo();
        master.Add(info.Replace(" ", "\r\n", StringComparison.Ordinal));
        return Record.Exception(() => DataProtection.Check(copy, master, new ReplicationPosition(id, offset)));
    }
}

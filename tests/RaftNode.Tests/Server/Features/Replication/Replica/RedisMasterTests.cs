using RaftNode.Tests.Commands;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Replica;

public sealed class RedisMasterTests
{
    private const string Debug = "enable-debug-command yes";

    [Theory]
    [InlineData("yes")]
    [InlineData("no")]
    public async Task A_replica_copies_all_data_and_resumes_after_a_disconnect(string diskless)
    {
        await using var redis = await RedisProcess.StartAsync($"repl-diskless-sync {diskless}");
        using var master = new TestConnection(redis.Endpoint.Port);
        using var server = new InProcessServer(Debug, "appendonly yes");
        using var replica = server.Connect();
        replica.Do("SET former 1", Library("former"));
        master.Do("DEBUG POPULATE 20000", "SELECT 2", "SADD s a b c", "ZADD z 1 a", "XADD x * f v", Library("first"));

        replica.Do($"REPLICAOF localhost {redis.Endpoint.Port}");
        await replica.WaitForSyncAsync(master);
        master.Do("SPOP s", "SET t 1 EX 9999", "XGROUP CREATE x g 0", "XREADGROUP GROUP g c STREAMS x >", Library("second"));
        Assert.Equal("1", master.GetText("WAIT 1 0"));
        Assert.Equal("1", replica.GetText("CLIENT KILL TYPE master"));
        master.Do("MULTI", "INCR n", $"RPUSH l {new string('x', 300_000)}", "EXEC");
        await replica.WaitForSyncAsync(master);

        Assert.Equal(("1", "1"), (master.InfoField("sync_full"), master.InfoField("sync_partial_ok")));
        Assert.Equal("connected", replica.Execute("ROLE").AsArray()[3].AsString());
        await replica.WaitForInfoAsync("aof_rewrite_in_progress", "0");
        replica.Do("REPLICAOF NO ONE", "DEBUG LOADAOF", "FCALL first 0", "FCALL second 0");
        Assert.Equal(master.GetText("DEBUG DIGEST"), replica.GetText("DEBUG DIGEST"));
        Assert.True(replica.Execute("FCALL former 0").IsError);
    }

    [Fact]
    public async Task A_replica_reports_missing_TLS_credentials_and_permissions_until_they_are_configured()
    {
        using var certificates = new Certificates();
        var port = FreePorts.Next();
        var files = certificates.Settings.Chunk(2).Select(pair => $"{pair[0][2..]} {pair[1]}").ToArray();
        await using var redis = await RedisProcess.StartAsync([$"tls-port {port}", .. files]);
        using var master = new TestConnection(redis.Endpoint.Port);
        master.Do("DEBUG POPULATE 20000", "ACL SETUSER copy on >secret", "CONFIG SET requirepass other", "AUTH other");
        using var server = new InProcessServer(
            [Debug, $"slaveof 127.0.0.1 {port}", "replica-announce-ip replica.test", "replica-announce-port 7", .. files]);
        using var replica = server.Connect();

        await replica.WaitForInfoAsync("master_link_error", "tls-replication");
        replica.Do("CONFIG SET tls-replication yes");
        await replica.WaitForInfoAsync("master_link_error", "set masterauth");
        replica.Do("CONFIG SET masterauth secret");
        await replica.WaitForInfoAsync("master_link_error", "WRONGPASS");
        replica.Do("CONFIG SET masteruser copy");
        await replica.WaitForInfoAsync("master_link_error", "+psync");
        master.Do("ACL SETUSER copy +psync +replconf +ping");

        await replica.WaitForSyncAsync(master);
        await master.WaitForInfoAsync("slave0", "ip=replica.test,port=7,state=online");
    }

    [Fact]
    public async Task A_master_that_becomes_a_replica_unblocks_clients_and_rejects_writes()
    {
        using var server = new InProcessServer();
        using var replica = server.Connect();
        using var blocked = server.Connect();
        blocked.Send(CommandRunner.Words("BLPOP l 0"));
        await replica.WaitForInfoAsync("blocked_clients", "1");
        Assert.Equal("ERR Invalid master port", replica.GetText("REPLICAOF 127.0.0.1 65536"));

        replica.Do("SET k 1", "SLAVEOF 127.0.0.1 0");

        Assert.StartsWith("UNBLOCKED", blocked.Receive().AsString(), StringComparison.Ordinal);
        Assert.Equal("OK Already connected to specified master", replica.GetText("REPLICAOF 127.0.0.1 0"));
        Assert.Equal("replica", replica.Execute("HELLO").AsArray()[11].AsString());
        Assert.StartsWith("READONLY", replica.GetText("DEL k"), StringComparison.Ordinal);
        Assert.StartsWith("READONLY", replica.GetText("EVAL \"redis.call('DEL','k')\" 0"), StringComparison.Ordinal);
        Assert.StartsWith("READONLY", replica.GetText("EVAL \"#!lua\\nreturn 1\" 0"), StringComparison.Ordinal);
        Assert.Equal("1", replica.GetText("EVAL \"return redis.call('GET','k')\" 0"));
    }

    private static string Library(string name) =>
        $"FUNCTION LOAD \"#!lua name={name}\\nredis.register_function('{name}', function() return 1 end)\"";
}

using RaftNode.Tests.Server.Features.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Master;

public sealed class RedisReplicaTests
{
    private const string EnableDebug = "enable-debug-command yes";

    [Fact]
    public async Task Redis_has_the_same_data_after_writes_before_during_and_after_its_snapshot()
    {
        using var server = new InProcessServer(EnableDebug);
        await using var redis = await RedisProcess.StartAsync();
        using var master = server.Connect();
        using var replica = new TestConnection(redis.Endpoint.Port);
        master.SendRandomCommands(seed: 1, 500);
        master.Do("DEBUG POPULATE 5000");

        var following = replica.FollowAsync(server.Port);
        master.SendRandomCommands(seed: 2, 500);
        await following;
        for (var seed = 3; seed < 10; seed++)
        {
            master.Do("CLIENT KILL TYPE replica");
            master.SendRandomCommands(seed, 300);
            Assert.Equal("1", master.Text("WAIT 1 0"));
            await replica.WaitForSameDataAsync(master);
        }

        Assert.Equal((1, 0), (master.Number("sync_full"), replica.Number("unexpected_error_replies")));
    }

    [Fact]
    public async Task Redis_7_has_the_same_data_after_commands_that_it_does_not_know()
    {
        using var server = new InProcessServer(EnableDebug);
        await using var redis = await RedisProcess.StartAsync();
        using var master = server.Connect();
        using var replica = new TestConnection(redis.Endpoint.Port);
        await replica.FollowAsync(server.Port);

        master.Do("HSETEX h FNX FIELDS 2 a 1 b 2", "HGETDEL h FIELDS 1 a", "SET k v", "DELIFEQ k v");
        master.Do($"SADD s {string.Join(' ', Enumerable.Range(0, 2500))}", "ZUNIONSTORE z 2 s s WEIGHTS 0.1 0.2 AGGREGATE COUNT");

        await replica.WaitForSameDataAsync(master);
        Assert.Equal((1, 0), (master.Number("sync_full"), replica.Number("unexpected_error_replies")));
    }

    [Fact]
    public async Task Redis_follows_over_TLS_as_a_user_that_may_only_replicate()
    {
        using var certificates = new Certificates();
        var port = FreePorts.Next();
        string[] tls = [.. certificates.Settings.Chunk(2).Select(setting => $"{setting[0][2..]} {setting[1]}")];
        using var server = new InProcessServer([EnableDebug, $"tls-port {port}", .. tls, "user copier on >secret +psync +replconf +ping"]);
        await using var redis = await RedisProcess.StartAsync([.. tls, "tls-replication yes", "masteruser copier", "masterauth secret"]);
        using var master = server.Connect();
        using var replica = new TestConnection(redis.Endpoint.Port);
        master.Do("DEBUG POPULATE 5000", "ACL SETUSER default -psync");

        await replica.FollowAsync(port);
        master.WriteMegabytes(8);

        await replica.WaitForSameDataAsync(master);
        Assert.Contains("NOPERM", master.Text("PSYNC ? -1"));
    }

    [Fact]
    public async Task FAILOVER_goes_to_Redis_and_back_and_a_chained_replica_needs_no_second_snapshot()
    {
        using var server = new InProcessServer(EnableDebug);
        using var third = new InProcessServer(EnableDebug);
        await using var redis = await RedisProcess.StartAsync();
        using var ours = server.Connect();
        using var chained = third.Connect();
        using var theirs = new TestConnection(redis.Endpoint.Port);
        await theirs.FollowAsync(server.Port);
        ours.Do("SET a 1", "WAIT 1 0", "FAILOVER");
        await ours.WaitForFieldAsync("master_link_status", "up");
        theirs.Do("SELECT 5", "INCR n", "WAIT 1 0");

        await chained.FollowAsync(server.Port);
        theirs.Do("INCR n", "FAILOVER");
        await theirs.WaitForFieldAsync("master_link_status", "up");
        ours.Do("INCR a");

        await theirs.WaitForSameDataAsync(ours);
        await chained.WaitForSameDataAsync(ours);
        Assert.Equal((2, 0), (ours.Number("sync_full"), theirs.Number("sync_full")));
    }

    [Theory]
    [InlineData("--rdb", true)]
    [InlineData("--functions-rdb", false)]
    public async Task Redis_cli_downloads_a_snapshot(string option, bool hasKeys)
    {
        using var server = new InProcessServer();
        using var folder = new TemporaryDirectory();
        using var master = server.Connect();
        master.Do("SET a 1", "FUNCTION LOAD \"#!lua name=lib\\nredis.register_function('f', function() return 7 end)\"");

        await Tool.RunAsync("redis-cli", ["-p", $"{server.Port}", option, "dump.rdb"], folder.Path);

        using var restored = new InProcessServer($"dir {folder.Path}");
        using var client = restored.Connect();
        Assert.Equal(("7", hasKeys ? "1" : "0"), (client.Text("FCALL f 0"), client.Text("DBSIZE")));
    }
}

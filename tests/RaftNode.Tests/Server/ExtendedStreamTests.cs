using System.Text;
using RaftNode.Persistence.Rdb;
using RaftNode.Tests.Commands;
using RaftNode.Tests.Server.Features.Acl;
using RaftNode.Tests.Server.Features.Replication.Master;
using RedisLib.Resp;
using TestServers;

namespace RaftNode.Tests.Server;

/// <summary>Tests released stream entries (XNACK) and idempotent producers (XADD IDMP) against running servers.</summary>
public sealed class ExtendedStreamTests
{
    private const string EnableDebug = "enable-debug-command yes";

    private static readonly string[] Setup =
    [
        "XADD s 1 a 1", "XADD s 2 a 2", "XADD s 3 a 3", "XADD s 4 a 4", "XADD s 4102444800000-0 a 5", "XGROUP CREATE s g 0",
        "XREADGROUP GROUP g c STREAMS s >", "XNACK s g FAIL IDS 2 4 1", "XACK s g 2", "XTRIM s MINID 3 ACKED", "XACKDEL s g IDS 1 3",
        "XCFGSET s IDMP-DURATION 900", "XADD s IDMP p m * a 6", "XADD s IDMP p m * a 6", "XDELEX s IDS 1 4102444800000-1",
    ];

    [Theory]
    [InlineData("yes", "DEBUG RELOAD")]
    [InlineData("yes", "DEBUG LOADAOF")]
    [InlineData("yes", "BGREWRITEAOF")]
    [InlineData("no", "BGREWRITEAOF")]
    [InlineData("yes", "COPY s t", "RENAME t s", "DEBUG RELOAD")]
    [InlineData("yes", "MOVE s 1", "SWAPDB 0 1", "DEBUG RELOAD")]
    public async Task Stream_state_survives_an_RDB_or_AOF_reload(string hasPreamble, params string[] commands)
    {
        using var server = new InProcessServer(EnableDebug, "appendonly yes", "appendfsync always", $"aof-use-rdb-preamble {hasPreamble}");
        using var client = server.Connect();
        client.Do(Setup);

        client.Do(commands);
        if (commands is ["BGREWRITEAOF"])
        {
            await client.WaitForFieldAsync("aof_rewrite_in_progress", "0");
            client.Do("DEBUG LOADAOF");
        }

        AssertState(client, duplicates: hasPreamble == "yes" ? 1 : 0);
    }

    [Fact]
    public void Stream_state_survives_DUMP_and_RESTORE()
    {
        using var server = new InProcessServer();
        using var client = server.Connect();
        client.Do(Setup);

        client.Execute([.. CommandRunner.Words("RESTORE s 0"), client.Execute("DUMP s").AsBytes(), .. CommandRunner.Words("REPLACE")]);

        AssertState(client, duplicates: 1);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Stream_state_survives_a_failover_and_a_restart_from_a_snapshot()
    {
        await using var group = await RaftGroupServers.FormAsync(2, "--raft.election-timeout", "3600000");
        using var first = new TestConnection(group.Servers[0].Endpoint.Port);
        first.Do(Setup);
        await Eventually.Is(async () => await RaftGroupServers.SendForTextAsync(group.Servers[1], "RAFT.SNAPSHOT") == "OK");
        first.Do("RAFT.TRANSFER_LEADER");
        using var second = new TestConnection(group.Servers[1].Endpoint.Port);
        await second.WaitForFieldAsync("role", "master");
        second.Do("COPY s t");
        AssertState(second, duplicates: 1);

        second.Do("RENAME t s");
        await first.WaitForSameDataAsync(second);
        first.Do("RAFT.SNAPSHOT");
        await group.RestartAsync(group.Servers[0]);
        using var restarted = new TestConnection(group.Servers[0].Endpoint.Port);
        await Eventually.Is(() => second.Text("RAFT.TRANSFER_LEADER") == "OK");
        await restarted.WaitForFieldAsync("role", "master");

        AssertState(restarted, duplicates: 1);
    }

    [Theory]
    [InlineData(10, "XREADGROUP GROUP g d CLAIM 0 STREAMS s >", "XACKDEL s g IDS 1 1", "XCFGSET s IDMP-MAXSIZE 100")]
    [InlineData(10, "XNACK s g FAIL IDS 1 1", "XAUTOCLAIM s g d 0 0")]
    [InlineData(10, "XNACK s g FAIL IDS 1 1", "SET s text")]
    [InlineData(10, "XADD s IDMPAUTO p * a 1", "FLUSHALL", "XADD s * a 1")]
    [InlineData(13, "XADD s IDMPAUTO p * a 1")]
    [InlineData(14, "XNACK s g FAIL IDS 1 1", "RENAME s t", "COPY t s", "DEL t")]
    public void RDB_files_and_DUMP_payloads_use_the_oldest_version_that_supports_the_data(int version, params string[] commands)
    {
        using var folder = new TemporaryDirectory();
        using var server = new InProcessServer($"dir {folder.Path}");
        using var client = server.Connect();

        client.Do(["XADD s 1 a 1", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >", .. commands, "SAVE"]);

        Assert.StartsWith($"REDIS00{version}", File.ReadAllText(Path.Combine(folder.Path, "dump.rdb"), Encoding.Latin1));
        Assert.Equal(version, DumpPayload.GetVersion(client.Execute("DUMP s").AsBytes()));
    }

    [Theory]
    [InlineData("XNACK s g FAIL IDS 1 1")]
    [InlineData("XCLAIM s g c 0 1 IDLE 599900")]
    public async Task A_blocked_CLAIM_is_served_even_if_earlier_clients_stay_blocked(string cause)
    {
        using var server = new InProcessServer();
        using TestConnection client = server.Connect(), plain = server.Connect(), longIdle = server.Connect(), claiming = server.Connect();
        client.Do("XADD s 1 a 1", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >");
        plain.Send(CommandRunner.Words("XREADGROUP GROUP g plain BLOCK 0 STREAMS s >"));
        longIdle.Send(CommandRunner.Words("XREADGROUP GROUP g patient BLOCK 0 CLAIM 99999999999999 STREAMS s >"));
        await client.WaitForFieldAsync("blocked_clients", "2");
        claiming.Send(CommandRunner.Words("XREADGROUP GROUP g claiming BLOCK 0 CLAIM 600000 STREAMS s >"));
        await client.WaitForFieldAsync("blocked_clients", "3");

        client.Do(cause);

        Assert.Equal(["1-0"], GetIds(claiming.Receive()));
        Assert.Equal("2", client.Field("blocked_clients"));
    }

    [Fact]
    public async Task A_blocked_CLAIM_is_not_served_while_writes_are_paused()
    {
        using var server = new InProcessServer();
        using TestConnection client = server.Connect(), claiming = server.Connect();
        client.Do("XADD s 1 a 1", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >");
        claiming.Send(CommandRunner.Words("XREADGROUP GROUP g claiming BLOCK 0 CLAIM 600000 STREAMS s >"));
        await client.WaitForFieldAsync("blocked_clients", "1");

        client.Do("MULTI", "XNACK s g FAIL IDS 1 1", "CLIENT PAUSE 600000 WRITE", "EXEC", "WAIT 1 300");

        Assert.Empty(client.Execute("XPENDING s g - + 1 claiming").AsArray());
        client.Do("CLIENT UNPAUSE");
        Assert.Equal(["1-0"], GetIds(claiming.Receive()));
    }

    private static IEnumerable<string> GetIds(RespValue reply) =>
        reply.AsArray()[0].AsArray()[1].AsArray().Select(entry => entry.AsArray()[0].AsString());

    private static void AssertState(TestConnection client, int duplicates)
    {
        Assert.Contains(
            $"idmp-duration 900 idmp-maxsize 100 pids-tracked 1 iids-tracked 1 iids-added 1 iids-duplicates {duplicates}",
            string.Join(' ', client.Execute("XINFO STREAM s").AsArray()));
        Assert.Equal(("4102444800000-1", "3"), (client.Text("XADD s IDMP p m * a 6"), client.Text("XLEN s")));
        Assert.Equal(["4-0", "1-0"], GetIds(client.Execute("XREADGROUP GROUP g d CLAIM 600000 STREAMS s >")));
    }
}

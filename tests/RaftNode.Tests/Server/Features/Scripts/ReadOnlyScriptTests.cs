using TestServers;

namespace RaftNode.Tests.Server.Features.Scripts;

public sealed class ReadOnlyScriptTests
{
    private const string Script = @"""#!lua flags=no-writes\r\nreturn redis.call('get','k')""";

    [Fact]
    public async Task A_write_pause_blocks_only_scripts_that_may_write()
    {
        using var server = new InProcessServer();
        using var client = server.Connect();
        using var writer = server.Connect();
        var hash = Load(client);
        client.Execute("CLIENT PAUSE 100000 WRITE");

        AssertReads(client, hash);
        Assert.Contains("cmdstat_evalsha:calls=2,", client.Execute("INFO commandstats").AsString(), StringComparison.Ordinal);

        writer.Send(Commands.CommandRunner.Words(@"EVAL ""#!lua\nreturn 'no-writes'"" 0"));
        await Eventually.Is(() => client.Execute("INFO clients").AsString().Contains("blocked_clients:1", StringComparison.Ordinal));
        client.Execute("CLIENT UNPAUSE");
        Assert.Equal("no-writes", writer.Receive().ToString());
    }

    [Fact]
    public async Task A_follower_runs_only_read_only_scripts()
    {
        await using var group = await InProcess.FormGroupAsync(2, "--raft.election-timeout", "2000");
        var leader = await group.LeaderAsync();
        using var atLeader = new TestConnection(leader.Endpoint.Port);
        using var client = new TestConnection(group.Servers.First(server => server != leader).Endpoint.Port);

        AssertReads(client, Load(atLeader));
        Assert.Equal("MOVED", client.Execute("EVAL 'return 1' 0").ErrorCode);
        client.Execute("MULTI");
        Assert.Equal("MOVED", client.Execute("FCALL f 0").ErrorCode);
        client.Execute("DISCARD");

        atLeader.Execute(Library(flags: ""));
        Assert.Equal("MOVED", client.Execute("FCALL f 0").ErrorCode);
    }

    private static string Library(string flags) => @"FUNCTION LOAD REPLACE ""#!lua name=a\r\nredis.register_function{function_name='f', "
        + "callback=function() return redis.call('get','k') end, flags={" + flags + @"}}""";

    private static string Load(TestConnection client)
    {
        client.Execute("SET k v");
        Assert.Equal("a", client.Execute(Library("'no-writes'")).ToString());
        return client.Execute($"SCRIPT LOAD {Script}").AsString();
    }

    private static void AssertReads(TestConnection client, string hash)
    {
        string[] reads = [$"EVAL {Script} 0", $"EVALSHA {hash.ToUpperInvariant()} 0", "FCALL f 0"];
        Assert.All(reads, read => Assert.Equal("v", client.Execute(read).ToString()));

        client.Execute("MULTI");
        client.Execute(reads[1]);
        Assert.Equal("[v]", client.Execute("EXEC").ToString());

        // Each of these scripts is routed as a read, so its write must fail.
        foreach (var options in new[] { "flags=no-writes", "flags=no-writes flags=", "no-writes", @"\x00 flags=no-writes" })
        {
            Assert.Equal("ERR", client.Execute($@"EVAL ""#!lua {options}\nreturn redis.call('del','k')"" 0").ErrorCode);
        }

        Assert.Equal("v", client.Execute("GET k").ToString());
    }
}

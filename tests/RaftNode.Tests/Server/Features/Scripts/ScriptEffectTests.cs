using TestServers;

namespace RaftNode.Tests.Server.Features.Scripts;

/// <summary>Tests that the AOF and the Raft log record the effects of a script rather than the script itself.</summary>
public sealed class ScriptEffectTests
{
    [Fact]
    public async Task Script_effects_are_replicated_identically_to_all_nodes()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();

        var reply = await RaftGroupServers.SendAsync(
            leader,
            "EVAL",
            "redis.call('set',KEYS[1],redis.call('time')[1]) redis.call('select',3) "
            + "redis.call('rpush','l',math.random(),2) return redis.call('llen','l')",
            "1",
            "now");
        Assert.Equal(2, reply.AsInt64());

        var (now, digest) = (
            (await RaftGroupServers.SendAsync(leader, "GET", "now")).AsString(),
            (await RaftGroupServers.SendAsync(leader, "DEBUG", "DIGEST")).AsString());
        foreach (var server in group.Servers)
        {
            await Eventually.Is(async () => (await RaftGroupServers.SendAsync(server, "GET", "now")).ToString() == now);
            Assert.Equal(digest, (await RaftGroupServers.SendAsync(server, "DEBUG", "DIGEST")).AsString());
            Assert.Equal(server != leader, (await RaftGroupServers.SendAsync(server, "EVAL", "return 1", "0")).ToString()
                .StartsWith("MOVED", StringComparison.Ordinal));
        }
    }

    [Fact]
    public void Script_effects_are_written_to_the_AOF_and_SELECT_does_not_affect_the_caller()
    {
        using var folder = new TemporaryDirectory();
        string[] settings = ["appendonly yes", $"dir {folder.Path}"];
        using (var server = new InProcessServer(settings))
        {
            using var connection = server.Connect();
            connection.Execute("EVAL \"redis.call('select',2) redis.call('set','k','v') redis.call('nosuch')\" 0");
            Assert.True(connection.Execute("GET k").IsNull);
        }

        using var next = new InProcessServer(settings);
        using var again = next.Connect();
        again.Execute("SELECT 2");
        Assert.Equal("v", again.Execute("GET k").AsString());
    }
}

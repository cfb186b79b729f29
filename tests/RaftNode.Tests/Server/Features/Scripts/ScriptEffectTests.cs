using TestServers;

namespace RaftNode.Tests.Server.Features.Scripts;

/// <summary>Tests that the AOF and the Raft log record the effects of a script rather than the script itself.</summary>
public sealed class ScriptEffectTests
{
    [Fact]
    public async Task What_a_script_changes_comes_to_all_members_as_one()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();

        var reply = await RaftGroupServers.AskAsync(
            leader, "EVAL", "redis.call('set',KEYS[1],redis.call('time')[1]) redis.call('select',3) redis.call('rpush','l',math.random(),2) return redis.call('llen','l')", "1", "now");
        Assert.Equal(2, reply.AsInt64());

        var (now, digest) = ((await RaftGroupServers.AskAsync(leader, "GET", "now")).AsString(), (await RaftGroupServers.AskAsync(leader, "DEBUG", "DIGEST")).AsString());
        foreach (var server in group.Servers)
        {
            await Eventually.Is(async () => (await RaftGroupServers.AskAsync(server, "GET", "now")).ToString() == now);
            Assert.Equal(digest, (await RaftGroupServers.AskAsync(server, "DEBUG", "DIGEST")).AsString());
            Assert.Equal(server != leader, (await RaftGroupServers.AskAsync(server, "EVAL", "return 1", "0")).ToString().StartsWith("MOVED", StringComparison.Ordinal));
        }
    }

    [Fact]
    public void Changes_of_a_script_are_in_the_log_and_its_database_is_its_own()
    {
        using var folder = new TemporaryDirectory();
        string[] settings = ["appendonly yes", $"dir {folder.Path}"];
        using (var server = new InProcessServer(settings))
        {
            using var connection = server.Connect();
            connection.Ask("EVAL \"redis.call('select',2) redis.call('set','k','v') redis.call('nosuch')\" 0");
            Assert.True(connection.Ask("GET k").IsNull);
        }

        using var next = new InProcessServer(settings);
        using var again = next.Connect();
        again.Ask("SELECT 2");
        Assert.Equal("v", again.Ask("GET k").AsString());
    }
}

using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Scripts;

/// <summary>
/// Tests that loaded scripts are replicated in a Raft group. Client libraries load a script once and expect it to remain available.
/// </summary>
public sealed class LoadedScriptTests
{
    private const string Text = "return redis.call('incr',KEYS[1])";
    private const string WindowsText = "#!lua\r\nreturn 7\r\n";

    [Fact]
    public async Task A_loaded_script_runs_on_the_next_leader()
    {
        await using var group = await InProcess.FormGroupAsync();
        var first = await group.LeaderAsync();
        var hash = await AskTextAsync(first, "SCRIPT", "LOAD", Text);

        await first.KillAsync();
        var second = await group.LeaderAsync();

        Assert.Equal("1", await AskTextAsync(second, "EVALSHA", hash, "1", "n"));
        Assert.Equal("[1]", await AskTextAsync(second, "SCRIPT", "EXISTS", hash));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_loaded_script_is_known_after_a_restart_of_the_group(bool hasSnapshot)
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var hash = await AskTextAsync(leader, "SCRIPT", "LOAD", Text);
        var windowsHash = await AskTextAsync(leader, "SCRIPT", "LOAD", WindowsText);
        foreach (var server in group.Servers.Where(_ => hasSnapshot))
        {
            Assert.Equal("OK", await AskTextAsync(server, "RAFT.SNAPSHOT"));
        }

        foreach (var server in group.Servers)
        {
            await server.KillAsync();
        }

        await Task.WhenAll(group.Servers.Select(server => group.RestartAsync(server)));

        // Retry, because the first leader after a restart may not last. A failed attempt may have been applied, so use a new key each time.
        var attempt = 0;
        await Eventually.Is(async () => await AskTextAsync(await group.LeaderAsync(), "EVALSHA", hash, "1", $"n{++attempt}") == "1");
        await Eventually.Is(async () => await AskTextAsync(await group.LeaderAsync(), "EVALSHA", windowsHash, "0") == "7");
    }

    [Fact]
    public async Task A_flush_forgets_scripts_on_all_members()
    {
        await using var group = await InProcess.FormGroupAsync();
        var first = await group.LeaderAsync();
        var hash = await AskTextAsync(first, "SCRIPT", "LOAD", Text);
        Assert.Equal("OK", await AskTextAsync(first, "SCRIPT", "FLUSH"));

        await first.KillAsync();

        await Eventually.Is(async () => (await AskTextAsync(await group.LeaderAsync(), "EVALSHA", hash, "1", "n")).StartsWith("NOSCRIPT", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_follower_that_forwards_has_the_leader_load_a_script()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes");
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);

        var hash = await AskTextAsync(follower, "SCRIPT", "LOAD", Text);

        Assert.Equal("[1]", await AskTextAsync(follower, "SCRIPT", "EXISTS", hash));
        Assert.Equal("1", await AskTextAsync(leader, "EVALSHA", hash, "1", "n"));
    }

    [Fact]
    public async Task A_script_that_is_loaded_again_is_in_the_log_once()
    {
        await using var group = await InProcess.FormGroupAsync(1);
        var server = await group.LeaderAsync();
        await AskTextAsync(server, "SCRIPT", "LOAD", Text);
        var index = await RaftGroupServers.InfoAsync(server, "raft_current_index");

        await AskTextAsync(server, "SCRIPT", "LOAD", Text);

        Assert.NotNull(index);
        Assert.Equal(index, await RaftGroupServers.InfoAsync(server, "raft_current_index"));
    }

    [Fact]
    public void Scripts_beyond_the_limit_are_refused_and_those_of_before_stay()
    {
        using var server = new InProcessServer();
        using var connection = server.Connect();
        var hash = connection.Ask("SCRIPT LOAD \"return 7\"").AsString();

        Assert.Contains("Use SCRIPT FLUSH to remove them", connection.Ask($"SCRIPT LOAD \"return 8 --{new string('x', 16 << 20)}\"").ToString(), StringComparison.Ordinal);
        Assert.Equal("7", connection.Ask($"EVALSHA {hash} 0").ToString());
    }

    [Fact]
    public void The_latest_scripts_of_EVAL_are_known_and_those_that_were_loaded()
    {
        using var server = new InProcessServer();
        using var connection = server.Connect();
        var loaded = connection.Ask("SCRIPT LOAD \"return 'loaded'\"").AsString();
        for (var i = 0; i <= 500; i++)
        {
            connection.Ask($"EVAL \"return {i}\" 0");
        }

        Assert.Equal("loaded", connection.Ask($"EVALSHA {loaded} 0").ToString());
        Assert.StartsWith("NOSCRIPT", connection.Ask($"EVALSHA {HashOf("return 0")} 0").ToString(), StringComparison.Ordinal);
        Assert.Equal("1", connection.Ask($"EVALSHA {HashOf("return 1")} 0").ToString());
    }

    private static string HashOf(string text) => RaftNode.Server.Features.Scripts.ScriptCache.HashOf(System.Text.Encoding.ASCII.GetBytes(text));
}

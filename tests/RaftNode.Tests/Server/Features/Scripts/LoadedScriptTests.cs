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
        var hash = await SendForTextAsync(first, "SCRIPT", "LOAD", Text);

        await first.KillAsync();
        var second = await group.LeaderAsync();

        Assert.Equal("1", await SendForTextAsync(second, "EVALSHA", hash, "1", "n"));
        Assert.Equal("[1]", await SendForTextAsync(second, "SCRIPT", "EXISTS", hash));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Duration", "Long")]
    public async Task A_loaded_script_survives_a_restart_of_the_group(bool hasSnapshot)
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var hash = await SendForTextAsync(leader, "SCRIPT", "LOAD", Text);
        var windowsHash = await SendForTextAsync(leader, "SCRIPT", "LOAD", WindowsText);
        foreach (var server in group.Servers.Where(_ => hasSnapshot))
        {
            Assert.Equal("OK", await SendForTextAsync(server, "RAFT.SNAPSHOT"));
        }

        foreach (var server in group.Servers)
        {
            await server.KillAsync();
        }

        await Task.WhenAll(group.Servers.Select(server => group.RestartAsync(server)));

        // Retry, because the first leader after a restart may not last. A failed attempt may have been applied, so use a new key each time.
        var attempt = 0;
        await Eventually.Is(async () => await SendForTextAsync(await group.LeaderAsync(), "EVALSHA", hash, "1", $"n{++attempt}") == "1");
        await Eventually.Is(async () => await SendForTextAsync(await group.LeaderAsync(), "EVALSHA", windowsHash, "0") == "7");
    }

    [Fact]
    public async Task SCRIPT_FLUSH_removes_scripts_on_all_nodes()
    {
        await using var group = await InProcess.FormGroupAsync();
        var first = await group.LeaderAsync();
        var hash = await SendForTextAsync(first, "SCRIPT", "LOAD", Text);
        Assert.Equal("OK", await SendForTextAsync(first, "SCRIPT", "FLUSH"));

        await first.KillAsync();

        await Eventually.Is(async () => (await SendForTextAsync(await group.LeaderAsync(), "EVALSHA", hash, "1", "n")).StartsWith(
            "NOSCRIPT", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_follower_forwards_SCRIPT_LOAD_to_the_leader()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes");
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);

        var hash = await SendForTextAsync(follower, "SCRIPT", "LOAD", Text);

        Assert.Equal("[1]", await SendForTextAsync(follower, "SCRIPT", "EXISTS", hash));
        Assert.Equal("1", await SendForTextAsync(leader, "EVALSHA", hash, "1", "n"));
    }

    [Fact]
    public async Task Reloading_a_script_adds_no_log_entry()
    {
        await using var group = await InProcess.FormGroupAsync(1);
        var server = await group.LeaderAsync();
        await SendForTextAsync(server, "SCRIPT", "LOAD", Text);
        var index = await RaftGroupServers.InfoAsync(server, "raft_current_index");

        await SendForTextAsync(server, "SCRIPT", "LOAD", Text);

        Assert.NotNull(index);
        Assert.Equal(index, await RaftGroupServers.InfoAsync(server, "raft_current_index"));
    }

    [Fact]
    public void Scripts_over_the_limit_are_rejected_and_existing_scripts_are_kept()
    {
        using var server = new InProcessServer();
        using var connection = server.Connect();
        var hash = connection.Execute("SCRIPT LOAD \"return 7\"").AsString();

        Assert.Contains(
            "Use SCRIPT FLUSH to remove them",
            connection.Execute($"SCRIPT LOAD \"return 8 --{new string('x', 16 << 20)}\"").ToString(),
            StringComparison.Ordinal);
        Assert.Equal("7", connection.Execute($"EVALSHA {hash} 0").ToString());
    }

    [Fact]
    public void The_cache_keeps_loaded_scripts_and_the_most_recent_EVAL_scripts()
    {
        using var server = new InProcessServer();
        using var connection = server.Connect();
        var loaded = connection.Execute("SCRIPT LOAD \"return 'loaded'\"").AsString();
        for (var i = 0; i <= 500; i++)
        {
            connection.Execute($"EVAL \"return {i}\" 0");
        }

        Assert.Equal("loaded", connection.Execute($"EVALSHA {loaded} 0").ToString());
        Assert.StartsWith("NOSCRIPT", connection.Execute($"EVALSHA {GetHash("return 0")} 0").ToString(), StringComparison.Ordinal);
        Assert.Equal("1", connection.Execute($"EVALSHA {GetHash("return 1")} 0").ToString());
    }

    private static string GetHash(string text) =>
        RaftNode.Server.Features.Scripts.ScriptCache.ComputeHash(System.Text.Encoding.ASCII.GetBytes(text));
}

using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Scripts;

/// <summary>Tests that function libraries are persisted and replicated in the same way as keys.</summary>
public sealed class FunctionTests
{
    private const string Library =
        "#!lua name=counters\nredis.register_function('count', function(keys) return redis.call('incr', keys[1]) end)";

    [Fact]
    public async Task A_function_runs_on_the_next_leader_and_after_a_restart_of_the_group()
    {
        await using var group = await InProcess.FormGroupAsync();
        var first = await group.LeaderAsync();
        Assert.Equal("counters", await SendForTextAsync(first, "FUNCTION", "LOAD", Library));
        Assert.Equal("OK", await SendForTextAsync(first, "RAFT.SNAPSHOT"));

        await first.KillAsync();
        Assert.Equal("1", await SendForTextAsync(await group.LeaderAsync(), "FCALL", "count", "1", "n"));

        foreach (var server in group.Servers)
        {
            await server.KillAsync();
        }

        await Task.WhenAll(group.Servers.Select(server => group.RestartAsync(server)));
        Assert.Equal("2", await SendForTextAsync(await group.LeaderAsync(), "FCALL", "count", "1", "n"));
    }

    [Theory]
    [InlineData("appendonly yes")]
    [InlineData("appendonly yes", "aof-use-rdb-preamble no")]
    public async Task A_function_survives_an_AOF_reload_and_rewrite(params string[] settings)
    {
        using var folder = new TemporaryDirectory();
        string[] lines = [$"dir {folder.Path}", .. settings];
        using (var server = new InProcessServer(lines))
        {
            using var connection = server.Connect();
            Load(connection);
        }

        using (var server = new InProcessServer(lines))
        {
            using var connection = server.Connect();
            Assert.Equal("1", connection.Execute("FCALL count 1 n").ToString());
            connection.Execute("BGREWRITEAOF");
            await Eventually.Is(() => Task.FromResult(
                connection.Execute("INFO persistence").AsString().Contains("aof_rewrite_in_progress:0", StringComparison.Ordinal)));
        }

        using var last = new InProcessServer(lines);
        using var again = last.Connect();
        Assert.Equal("2", again.Execute("FCALL count 1 n").ToString());
    }

    [Fact]
    public void A_function_is_saved_in_the_RDB_file()
    {
        using var folder = new TemporaryDirectory();
        string[] lines = [$"dir {folder.Path}"];
        using (var server = new InProcessServer(lines))
        {
            using var connection = server.Connect();
            Load(connection);
            Assert.Equal("OK", connection.Execute("SAVE").ToString());
        }

        using var next = new InProcessServer(lines);
        using var again = next.Connect();
        Assert.Equal("1", again.Execute("FCALL count 1 n").ToString());
    }

    [Fact]
    public void A_library_that_times_out_on_load_is_rejected_and_the_previous_version_is_kept()
    {
        using var server = new InProcessServer();
        using var connection = server.Connect();
        Load(connection);

        var reply = connection.Execute(
            ["FUNCTION"u8.ToArray(), "LOAD"u8.ToArray(), "REPLACE"u8.ToArray(), "#!lua name=counters\nwhile true do end"u8.ToArray()]);

        Assert.Contains("FUNCTION LOAD timeout", reply.ToString(), StringComparison.Ordinal);
        Assert.Equal("1", connection.Execute("FCALL count 1 n").ToString());
    }

    [Fact]
    public void A_function_that_runs_too_long_is_aborted()
    {
        using var server = new InProcessServer("busy-reply-threshold 200");
        using var connection = server.Connect();
        connection.Execute(
        [
            "FUNCTION"u8.ToArray(), "LOAD"u8.ToArray(),
            "#!lua name=x\nredis.register_function('endless', function() while true do end end)"u8.ToArray(),
        ]);

        Assert.Contains("busy-reply-threshold", connection.Execute("FCALL endless 0").ToString(), StringComparison.Ordinal);
        Assert.Equal("PONG", connection.Execute("PING").ToString());
    }

    private static void Load(TestConnection connection) =>
        Assert.Equal(
            "counters",
            connection.Execute(["FUNCTION"u8.ToArray(), "LOAD"u8.ToArray(), System.Text.Encoding.ASCII.GetBytes(Library)]).ToString());
}

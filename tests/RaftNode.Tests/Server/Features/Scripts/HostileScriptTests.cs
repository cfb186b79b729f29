using RedisLib;
using RedisLib.Connections;
using RedisLib.Resp;
using TestServers;

namespace RaftNode.Tests.Server.Features.Scripts;

/// <summary>Tests that the server rejects or aborts scripts that would crash it or block it indefinitely.</summary>
public sealed class HostileScriptTests
{
    private const int Links = 100_000;

    /// <summary>
    /// Verifies that a very long expression chain is rejected. Each link adds a level of nesting, which could overflow the stack.
    /// </summary>
    [Theory]
    [InlineData("return f", "()")]
    [InlineData("local a return a", " and a")]
    [InlineData("return 1", "+1")]
    [InlineData("return a", ".b")]
    public async Task An_overlong_expression_chain_is_rejected(string start, string link)
    {
        await using var server = await RaftNodeProcess.StartAsync();
        await using var connection = await ConnectAsync(server);

        var reply = await SendAsync(connection, "EVAL", $"{start}{string.Concat(Enumerable.Repeat(link, Links))}", "0");

        Assert.Matches("too many syntax levels|too complex", reply.AsString());
        Assert.Equal("PONG", (await SendAsync(connection, "PING")).AsString());
    }

    [Fact]
    public async Task A_result_that_references_itself_twice_is_rejected()
    {
        await using var server = await RaftNodeProcess.StartAsync();
        await using var connection = await ConnectAsync(server);

        var reply = await SendAsync(connection, "EVAL", "local t = {} t[1] = t t[2] = t return t", "0");

        Assert.True(reply.IsError, reply.ToString());
        Assert.Equal("PONG", (await SendAsync(connection, "PING")).AsString());
    }

    [Fact]
    public async Task The_total_size_of_libraries_is_limited()
    {
        await using var server = await RaftNodeProcess.StartAsync();
        await using var connection = await ConnectAsync(server);
        static string Library(string name) =>
            $"#!lua name={name}\nredis.register_function('{name}', function() return 1 end)\n--{new string('x', 9_000_000)}";

        Assert.Equal("first", (await SendAsync(connection, "FUNCTION", "LOAD", Library("first"))).AsString());
        Assert.Contains("16 MB", (await SendAsync(connection, "FUNCTION", "LOAD", Library("second"))).AsString(), StringComparison.Ordinal);
    }

    private static async Task<NodeConnection> ConnectAsync(RaftNodeProcess server)
    {
        var connection = new NodeConnection(
            new NodeConnectionOptions { Endpoint = server.Endpoint, CommandTimeout = TimeSpan.FromSeconds(60) });
        await connection.WaitUntilConnectedAsync();
        return connection;
    }

    private static async Task<RespValue> SendAsync(NodeConnection connection, string command, params string[] arguments) =>
        await connection.SendAsync(RedisCommand.Create(command, [.. arguments.Select(argument => (RedisArgument)argument)]));
}

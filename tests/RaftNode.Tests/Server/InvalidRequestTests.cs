using RedisLib;

namespace RaftNode.Tests.Server;

public sealed class InvalidRequestTests
{
    [Theory]
    [InlineData("ECHO a\0b", "$3")]
    [InlineData("SET k v NX\0x", "-ERR syntax error")]
    [InlineData("*1\0", "-ERR Protocol error: invalid multibulk length")]
    [InlineData("*1\r\n$4\0", "-ERR Protocol error: invalid bulk length")]
    [InlineData("*1\r\n$2\r\nPING", "-ERR Protocol error: expected CRLF after bulk string")]
    [InlineData("*1\n$4\nPING", "+PONG")]
    public async Task A_malformed_request_gets_the_documented_reply(string request, string reply) =>
        Assert.Equal(reply, await ExecuteAsync(request));

    [Fact]
    public async Task A_Raft_command_suggests_raft_enabled_when_Raft_is_disabled() => Assert.Equal(
        "-ERR unknown command 'RAFT.CLUSTER' because Raft is disabled: start the server with 'raft.enabled yes'",
        await ExecuteAsync("RAFT.CLUSTER INIT"));

    [Fact]
    public async Task A_misspelled_Raft_command_gets_no_hint_when_Raft_is_enabled() => Assert.Equal(
        "-ERR unknown command 'RAFT.CLUSTR', with args beginning with: ",
        await ExecuteAsync("RAFT.CLUSTR", "raft.enabled yes", $"raft.port {TestServers.FreePorts.Next()}"));

    private static async Task<string?> ExecuteAsync(string request, params string[] settings)
    {
        using var server = new InProcessServer(settings);
        await using var client = await TextClient.ConnectAsync(new RedisEndpoint("127.0.0.1", server.Port));
        return await client.ExecuteAsync(request);
    }
}

using RedisLib;

namespace RaftNode.Tests.Server;

public sealed class OddRequestTests
{
    [Theory]
    [InlineData("ECHO a\0b", "$3")]
    [InlineData("SET k v NX\0x", "-ERR syntax error")]
    [InlineData("*1\0", "-ERR Protocol error: invalid multibulk length")]
    [InlineData("*1\r\n$4\0", "-ERR Protocol error: invalid bulk length")]
    [InlineData("*1\r\n$2\r\nPING", "-ERR Protocol error: expected CRLF after bulk string")]
    [InlineData("*1\n$4\nPING", "+PONG")]
    public async Task A_malformed_request_is_answered_as_the_command_reference_says(string request, string reply) =>
        Assert.Equal(reply, await AskAsync(request));

    [Fact]
    public async Task A_Raft_command_names_the_setting_that_it_needs() => Assert.Equal(
        "-ERR unknown command 'RAFT.CLUSTER' because Raft is disabled: start the server with 'raft.enabled yes'",
        await AskAsync("RAFT.CLUSTER INIT"));

    [Fact]
    public async Task A_misspelt_Raft_command_gets_no_hint_where_Raft_is_on() => Assert.Equal(
        "-ERR unknown command 'RAFT.CLUSTR', with args beginning with: ",
        await AskAsync("RAFT.CLUSTR", "raft.enabled yes", $"raft.port {TestServers.FreePorts.Next()}"));

    private static async Task<string?> AskAsync(string request, params string[] settings)
    {
        using var server = new InProcessServer(settings);
        await using var client = await TextClient.ConnectAsync(new RedisEndpoint("127.0.0.1", server.Port));
        return await client.AskAsync(request);
    }
}

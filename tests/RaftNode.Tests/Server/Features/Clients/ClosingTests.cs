using TestServers;

namespace RaftNode.Tests.Server.Features.Clients;

/// <summary>Tests that client connections are closed correctly by QUIT and CLIENT KILL.</summary>
public sealed class ClosingTests : IAsyncLifetime
{
    private RaftNodeProcess _server = null!;

    public async Task InitializeAsync() => _server = await InProcess.StartAsync();

    public async Task DisposeAsync() => await _server.DisposeAsync();

    [Theory]
    [InlineData("CLIENT REPLY OFF\r\nQUIT\r\n")]
    [InlineData("CLIENT REPLY SKIP\r\nQUIT\r\n")]
    [InlineData("CLIENT REPLY OFF\r\nCLIENT KILL TYPE normal SKIPME no\r\n")]
    [InlineData("CLIENT REPLY OFF\r\nMULTI\r\nQUIT\r\n")]
    public async Task A_client_that_quits_with_replies_off_is_closed(string requests)
    {
        await using var client = await TextClient.ConnectAsync(_server.Endpoint);

        await client.SendAsync(requests);

        Assert.Empty(await client.ReadAllLinesAsync());
        await using var other = await TextClient.ConnectAsync(_server.Endpoint);
        Assert.DoesNotContain("\n", (await other.GetTextAsync("CLIENT LIST")).TrimEnd('\n'), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_receives_the_replies_to_commands_sent_before_QUIT()
    {
        await using var client = await TextClient.ConnectAsync(_server.Endpoint);

        await client.SendAsync("PING\r\nQUIT\r\nPING\r\n");

        Assert.Equal(["+PONG", "+OK"], await client.ReadAllLinesAsync());
    }

    [Fact]
    public async Task A_killed_client_is_not_visible_to_the_next_command()
    {
        await using var killed = await TextClient.ConnectAsync(_server.Endpoint);
        var id = (await killed.ExecuteAsync("CLIENT ID"))![1..];
        await killed.SendAsync("SUBSCRIBE c\r\n");
        await using var other = await TextClient.ConnectAsync(_server.Endpoint);
        await Eventually.Is(async () => (await other.ExecuteAsync("PUBLISH c m")) == ":1");

        await other.SendAsync($"CLIENT KILL ID {id}\r\nCLIENT KILL ID {id}\r\nPUBLISH c m\r\n");

        Assert.Equal(":1", await other.ReadLineAsync());
        Assert.Equal(":0", await other.ReadLineAsync());
        Assert.Equal(":0", await other.ReadLineAsync());
    }
}

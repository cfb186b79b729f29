using RaftNode.Commands;
using RaftNode.Persistence.Rdb;
using RaftNode.Server.Features.Clients;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Tests.Store;
using TestServers;

namespace RaftNode.Tests.Server.Features.Clients;

public sealed class ClientPauseTests
{
    [Fact]
    public async Task Expired_keys_are_hidden_during_a_pause_and_deleted_after_it()
    {
        await using var server = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await client.SendAsync("SET k v PX 100\r\nCLIENT PAUSE 100000 WRITE\r\n");
        Assert.Equal("+OK", await client.ReadLineAsync());
        Assert.Equal("+OK", await client.ReadLineAsync());

        await Eventually.Is(async () => await client.ExecuteAsync("EXISTS k") == ":0");

        Assert.Equal(":1", await client.ExecuteAsync("DBSIZE"));
        Assert.Contains("expired_keys:0", await client.GetTextAsync("INFO stats"), StringComparison.Ordinal);
        Assert.Equal("+OK", await client.ExecuteAsync("CLIENT UNPAUSE"));
        await Eventually.Is(async () => await client.ExecuteAsync("DBSIZE") == ":0");
    }

    [Fact]
    public async Task A_paused_client_is_not_closed_by_the_idle_timeout()
    {
        await using var server = await InProcess.StartAsync("--timeout", "1");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+OK", await client.ExecuteAsync("CLIENT PAUSE 100000 WRITE"));
        await using var paused = await TextClient.ConnectAsync(server.Endpoint);
        await paused.SendAsync("SET k v\r\n");
        await using var idle = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Empty(await idle.ReadAllLinesAsync());

        await using var other = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+OK", await other.ExecuteAsync("CLIENT UNPAUSE"));

        Assert.Equal("+OK", await paused.ReadLineAsync());
    }

    [Fact]
    public void A_disconnected_client_is_removed_from_the_paused_clients()
    {
        var holds = new ClientHolds();
        var pause = new ClientPause(new StoreState(new RecordedEvents()), holds);
        var (disconnected, connected) = (NewSession(1), NewSession(2));
        pause.Begin(1_000, pausesAll: true);
        var command = DataCommands.Definitions(new RdbSettings()).First();
        Assert.True(pause.ShouldDelay(disconnected, command, request: default));
        pause.HoldClient(disconnected);
        Assert.True(pause.ShouldDelay(connected, command, request: default));
        pause.HoldClient(connected);

        pause.Forget(disconnected);
        pause.End();

        Assert.True(holds.TryTakeReleased(out var released));
        Assert.Same(connected, released);
        Assert.False(holds.TryTakeReleased(out _));
    }

    private static Session NewSession(int number) => new(number, number, NullSocket.Instance, connectedAt: 0);
}

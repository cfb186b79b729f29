using System.Net.Sockets;
using RedisLib;
using TestServers;

namespace RaftNode.Tests.Server;

public sealed class RebindTests
{
    [Fact]
    public async Task Changing_the_port_keeps_existing_connections()
    {
        await using var server = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        var port = FreePorts.Next();

        Assert.Equal("+OK", await client.ExecuteAsync($"CONFIG SET port {port}"));

        await using var other = await TextClient.ConnectAsync(new RedisEndpoint(server.Endpoint.Host, port));
        Assert.Equal("+PONG", await other.ExecuteAsync("PING"));
        Assert.Equal("+PONG", await client.ExecuteAsync("PING"));
        Assert.Contains($"tcp_port:{port}", await client.GetTextAsync("INFO server"), StringComparison.Ordinal);
        await Assert.ThrowsAsync<SocketException>(() => TextClient.ConnectAsync(server.Endpoint));
        Assert.Equal("+OK", await client.ExecuteAsync($"CONFIG SET port {server.Endpoint.Port}"));
    }

    [Fact]
    public async Task A_failed_port_or_bind_change_keeps_the_current_listener()
    {
        await using var server = await InProcess.StartAsync();
        await using var other = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        Assert.Equal(
            "-ERR CONFIG SET failed (possibly related to argument 'port') - Unable to listen on this port. Check server logs.",
            await client.ExecuteAsync($"CONFIG SET port {other.Endpoint.Port}"));
        Assert.Equal(
            "-ERR CONFIG SET failed (possibly related to argument 'bind') - Failed to bind to specified addresses.",
            await client.ExecuteAsync("CONFIG SET bind 192.0.2.1"));

        await using var second = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+PONG", await second.ExecuteAsync("PING"));
        Assert.Contains($"tcp_port:{server.Endpoint.Port}", await client.GetTextAsync("INFO server"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bind_addresses_can_be_added_and_removed_at_run_time()
    {
        await using var server = await InProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        var elsewhere = new RedisEndpoint("127.0.0.2", server.Endpoint.Port);

        Assert.Equal("+OK", await client.ExecuteAsync("CONFIG SET bind *"));
        await using (var second = await TextClient.ConnectAsync(elsewhere))
        {
            Assert.Equal("+PONG", await second.ExecuteAsync("PING"));
        }

        Assert.Equal("+OK", await client.ExecuteAsync("CONFIG SET bind 127.0.0.1"));
        await Assert.ThrowsAsync<SocketException>(() => TextClient.ConnectAsync(elsewhere));
        await using var third = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+PONG", await third.ExecuteAsync("PING"));
    }
}

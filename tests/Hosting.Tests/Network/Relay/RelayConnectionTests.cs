using System.Net;
using System.Net.Sockets;
using System.Text;
using RedisLib;
using RedisTopologies.Hosting.Network.Relay;
using TestServers;
using FreePorts = RedisTopologies.Hosting.Planning.LocalMachine.FreePorts;

namespace Hosting.Tests.Network.Relay;

/// <summary>Tests the relay's rules with plain sockets on both sides.</summary>
public sealed class RelayConnectionTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly LinkRule Endless = new() { Delay = TimeSpan.FromHours(1) };

    private readonly CancellationTokenSource _timeout = new(Timeout);
    private readonly TcpListener _server = new(IPAddress.Loopback, port: 0);
    private readonly Socket _client = new(SocketType.Stream, ProtocolType.Tcp);
    private readonly TaskCompletionSource<RelayConnection> _accepted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RelayListener? _relay;

    [Fact]
    public async Task Held_bytes_use_bounded_memory_and_arrive_in_order_before_the_close()
    {
        var connection = await ConnectAsync();
        using var server = await _server.AcceptSocketAsync(_timeout.Token);
        var data = new byte[32 * RelayPipe.MaxQueuedBytes];
        new Random(1).NextBytes(data);

        connection.Requests.Rule = LinkRule.Held;
        var sending = Task.Run(async () =>
        {
            await _client.SendAsync(data, _timeout.Token);
            _client.Shutdown(SocketShutdown.Send);
        });
        await Eventually.Is(() => connection.Requests.QueuedBytes >= RelayPipe.MaxQueuedBytes, Timeout);
        await server.SendAsync(new byte[1], _timeout.Token);
        await _client.ReceiveAsync(new byte[1], _timeout.Token);

        Assert.InRange(connection.Requests.QueuedBytes, 0, RelayPipe.MaxQueuedBytes * 1.1);
        Assert.Equal((0, false), (server.Available, sending.IsCompleted));
        connection.Requests.Rule = LinkRule.Open;
        var received = await ReadToEndAsync(server);
        Assert.True(data.AsSpan().SequenceEqual(received));
    }

    [Fact]
    public async Task A_connection_that_is_abandoned_while_held_never_reaches_the_server()
    {
        await ConnectAsync(LinkRule.Held);
        await _client.SendAsync(new byte[10], _timeout.Token);
        _client.Close();

        await Eventually.Is(() => !_relay!.HasConnections, Timeout);
        Assert.False(_server.Pending());
    }

    [Fact]
    public async Task A_connection_that_fills_its_queue_before_it_reaches_the_server_is_reset()
    {
        await ConnectAsync(LinkRule.Held);

        await Assert.ThrowsAsync<SocketException>(async () =>
            await _client.SendAsync(new byte[32 * RelayPipe.MaxQueuedBytes], _timeout.Token));

        await Eventually.Is(() => !_relay!.HasConnections, Timeout);
        Assert.False(_server.Pending());
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 10)]
    public async Task Delayed_bytes_survive_the_senders_exit_unless_they_are_replication_lag(bool isLag, int delivered)
    {
        var connection = await ConnectAsync();
        using var server = await _server.AcceptSocketAsync(_timeout.Token);
        connection.Replies.Rule = Endless with { DiscardsOnClose = isLag };

        await server.SendAsync(new byte[10], _timeout.Token);
        server.Close();
        await Eventually.Is(() => connection.Replies.QueuedBytes > 0, Timeout);
        if (!isLag)
        {
            connection.Replies.Rule = new() { Delay = TimeSpan.FromMilliseconds(1) };
        }

        Assert.Equal(delivered, (await ReadToEndAsync(_client)).Length);
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "held")]
    public async Task Held_bytes_arrive_after_the_heal_unless_the_sender_aborted(bool aborts, string delivered)
    {
        _server.Start();
        await _client.ConnectAsync(_server.LocalEndpoint, _timeout.Token);
        using var sender = await _server.AcceptSocketAsync(_timeout.Token);
        await using var source = new NetworkStream(_client);
        using var destination = new MemoryStream();
        var pipe = new RelayPipe(TimeProvider.System) { Rule = LinkRule.Held };
        var (reading, writing) = (pipe.ReadAsync(source, _timeout.Token), pipe.WriteAsync(destination, _timeout.Token));
        await sender.SendAsync("held"u8.ToArray(), _timeout.Token);
        await Eventually.Is(() => pipe.QueuedBytes > 0, Timeout);

        sender.Close(timeout: aborts ? 0 : 1);
        await reading;
        pipe.Rule = LinkRule.Open;

        Assert.Equal(aborts, await Record.ExceptionAsync(() => writing) is SocketException);
        Assert.Equal(delivered, Encoding.ASCII.GetString(destination.ToArray()));
    }

    [Fact]
    public async Task A_reset_reaches_both_sides()
    {
        var connection = await ConnectAsync();
        using var server = await _server.AcceptSocketAsync(_timeout.Token);
        await _client.SendAsync(new byte[1], _timeout.Token);
        await server.ReceiveAsync(new byte[1], _timeout.Token);

        connection.Reset();

        await Assert.ThrowsAsync<IOException>(() => ReadToEndAsync(_client));
        await Assert.ThrowsAsync<IOException>(() => ReadToEndAsync(server));
    }

    public void Dispose()
    {
        _timeout.Cancel();
        _relay?.Dispose();
        _client.Dispose();
        _server.Dispose();
        _timeout.Dispose();
    }

    private async Task<RelayConnection> ConnectAsync(LinkRule? requests = null)
    {
        _server.Start();
        var port = FreePorts.Take(1)[0];
        _relay = new RelayListener(
            port,
            [IPAddress.Loopback],
            connection =>
            {
                connection.Requests.Rule = requests ?? LinkRule.Open;
                _accepted.SetResult(connection);
                return connection.ForwardAsync(new RedisEndpoint("127.0.0.1", ((IPEndPoint)_server.LocalEndpoint).Port));
            },
            TimeProvider.System,
            _timeout.Token);
        _relay.Open();
        await _client.ConnectAsync(IPAddress.Loopback, port, _timeout.Token);
        return await _accepted.Task.WaitAsync(_timeout.Token);
    }

    private async Task<byte[]> ReadToEndAsync(Socket socket)
    {
        await using var stream = new NetworkStream(socket);
        using var bytes = new MemoryStream();
        await stream.CopyToAsync(bytes, _timeout.Token);
        return bytes.ToArray();
    }
}

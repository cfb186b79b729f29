using System.Net;
using System.Net.Sockets;
using RedisLib.Connections;
using RedisTopologies.Shared;

namespace RedisLib.Tests.Connections;

public sealed class SynRetransmissionTests
{
    /// <summary>A timeout that expires before Windows would report a refusal with its default retransmissions.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1.5);

    [Fact]
    public async Task A_socket_connects_whether_or_not_the_system_accepts_the_control_code()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);

        Assert.Equal(OperatingSystem.IsWindows(), SynRetransmission.TryDisable(socket));

        await socket.ConnectAsync(listener.LocalEndpoint);
        Assert.True(socket.Connected);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    public async Task A_probe_detects_a_closed_loopback_port_before_its_deadline(string host)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var node = new RedisEndpoint(host, ((IPEndPoint)listener.LocalEndpoint).Port);
        Task<bool> IsClosedAsync() =>
            PortProbe.IsClosedAsync(node, new Deadline(TimeProvider.System, ProbeTimeout), CancellationToken.None);
        Assert.False(await IsClosedAsync());

        listener.Stop();

        Assert.True(await IsClosedAsync());
    }
}

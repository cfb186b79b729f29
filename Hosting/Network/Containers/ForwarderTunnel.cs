using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using RedisTopologies.Hosting.Network.Relay;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Network.Containers;

/// <summary>Receives the connections that one container's forwarder sends to the AppHost.</summary>
/// <remarks>
/// The AppHost opens each connection in advance, through a published port. That works on every engine, and it identifies the container
/// without a source address.
/// </remarks>
/// <param name="address">The forwarder's published port.</param>
/// <param name="serve">Serves a connection until it ends. It receives the port that the caller connected to.</param>
/// <param name="time">The clock for delays.</param>
/// <param name="stopping">A token that closes all connections.</param>
internal sealed class ForwarderTunnel(
    TunnelAddress address, Func<RelayConnection, int, Task> serve, TimeProvider time, CancellationToken stopping) : IDisposable
{
    /// <summary>The number of idle connections. A node connects to several peers at once, and each new one takes milliseconds.</summary>
    private const int IdleConnections = 4;

    /// <summary>The delay before reconnecting. Connections fail while the container is starting or after it has exited.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>The length of the header with which the forwarder takes a connection: a port and an IPv4 address.</summary>
    private const int HeaderBytes = 6;

    private static readonly byte[] Acknowledgment = [(byte)'+'];

    private readonly Lock _gate = new();
    private CancellationTokenSource? _open;

    /// <summary>Keeps idle connections to the container while it is running. Connections that are in use aren't affected.</summary>
    public void Follow(CustomResourceSnapshot container)
    {
        if (KnownResourceStates.TerminalStates.Contains(container.State?.Text))
        {
            Dispose();
        }
        else if (container.State?.Text == KnownResourceStates.Running)
        {
            Open();
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _open?.Cancel();
            _open?.Dispose();
            _open = null;
        }
    }

    internal void Open()
    {
        lock (_gate)
        {
            if (_open is null)
            {
                _open = CancellationTokenSource.CreateLinkedTokenSource(stopping);
                var open = _open.Token;
                for (var count = 0; count < IdleConnections; count++)
                {
                    _ = Task.Run(() => KeepIdleConnectionAsync(open), CancellationToken.None);
                }
            }
        }
    }

    private async Task KeepIdleConnectionAsync(CancellationToken open)
    {
        while (!open.IsCancellationRequested)
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                var (port, caller) = await WaitForCallerAsync(socket, open).ConfigureAwait(false);
                _ = Task.Run(() => ServeAsync(socket, port, caller), CancellationToken.None);
            }
            catch (Exception failure) when (RelayConnection.IsDisconnect(failure))
            {
                socket.Dispose();
                await Task.Delay(RetryDelay, time, open).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Connects to the forwarder, waits until it uses the connection, and returns the destination and the caller.</summary>
    private async Task<(int Port, IPAddress Caller)> WaitForCallerAsync(Socket socket, CancellationToken open)
    {
        await socket.ConnectAsync(IPAddress.Loopback, address.Port, open).ConfigureAwait(false);
        var stream = new NetworkStream(socket, ownsSocket: false);
        await using (stream.ConfigureAwait(false))
        {
            var header = new byte[HeaderBytes];
            await stream.WriteAsync(Encoding.ASCII.GetBytes(address.Token), open).ConfigureAwait(false);
            await stream.ReadExactlyAsync(header, open).ConfigureAwait(false);
            await stream.WriteAsync(Acknowledgment, open).ConfigureAwait(false);
            return (BinaryPrimitives.ReadUInt16BigEndian(header), new IPAddress(header.AsSpan(sizeof(ushort))));
        }
    }

    private async Task ServeAsync(Socket socket, int port, IPAddress caller)
    {
        try
        {
            using var connection = new RelayConnection(socket, time, stopping) { ContainerAddress = caller };
            await serve(connection, port).ConfigureAwait(false);
        }
        catch (Exception failure) when (RelayConnection.IsDisconnect(failure))
        {
            // Ignore the error. The caller sees a closed connection.
        }
        finally
        {
            socket.Dispose();
        }
    }
}

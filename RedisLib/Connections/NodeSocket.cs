using System.Net;
using System.Net.Sockets;
using RedisLib.Connections.Tls;
using RedisTopologies.Shared;

namespace RedisLib.Connections;

/// <summary>
/// Wraps a non-blocking socket and waits by polling instead of using async I/O. On Linux, this avoids passing every reply through the epoll
/// thread and a thread pool thread.
/// </summary>
internal sealed class NodeSocket : IDisposable
{
    /// <summary>The interval at which a polling wait checks for cancellation or a timeout.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// The TCP keepalive idle time and the TCP user timeout, in seconds. The command timeout is usually shorter, but the kernel enforces
    /// this timeout even while the process is suspended.
    /// </summary>
    private const int KernelTimeoutSeconds = 30;

    private const int KeepAliveIntervalSeconds = 5;
    private const int KeepAliveRetries = 3;

    // .NET doesn't define the Linux TCP_USER_TIMEOUT socket option. These values are from netinet/tcp.h.
    private const int LinuxTcpLevel = 6;
    private const int LinuxTcpUserTimeout = 18;

    private readonly Socket _socket;
    private TlsChannel? _tls;

    private NodeSocket(Socket socket) => _socket = socket;

    /// <summary>
    /// Connects to the endpoint by trying each of the host's addresses in turn. The remaining time is divided among the addresses so that
    /// one unreachable address can't use up the whole timeout.
    /// </summary>
    /// <exception cref="SocketException">The host name couldn't be resolved, or no address accepted the connection.</exception>
    /// <exception cref="TimeoutException">The deadline passed.</exception>
    /// <exception cref="OperationCanceledException">The token was canceled.</exception>
    public static NodeSocket Connect(RedisEndpoint endpoint, Deadline deadline, CancellationToken cancellationToken)
    {
        if (endpoint.SocketPath is { } path)
        {
            return ConnectTo(new UnixDomainSocketEndPoint(path), deadline, cancellationToken);
        }

        var addresses = Resolve(endpoint.Host, deadline, cancellationToken);
        for (var left = addresses.Length; left > 0; left--)
        {
            try
            {
                return ConnectTo(new IPEndPoint(addresses[^left], endpoint.Port), deadline.Divide(left), cancellationToken);
            }
            catch (Exception exception) when (left > 1 && exception is (SocketException or TimeoutException))
            {
                // Try the next address. Only the error from the last address is thrown.
            }
        }

        throw new SocketException((int)SocketError.HostNotFound);
    }

    /// <summary>Gets the remote IP endpoint, or null for a Unix domain socket.</summary>
    public IPEndPoint? Peer => _socket.RemoteEndPoint as IPEndPoint;

    /// <summary>Performs the TLS handshake on the socket.</summary>
    /// <param name="tls">The TLS settings, including the trusted certificate authorities.</param>
    /// <param name="host">The host name that was used to connect.</param>
    /// <param name="deadline">The deadline for the connection attempt.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="System.Security.Authentication.AuthenticationException">
    /// The server's certificate is invalid, or the server doesn't use TLS.
    /// </exception>
    public void Encrypt(RedisTls tls, string host, Deadline deadline, CancellationToken cancellationToken) =>
        _tls = TlsChannel.Open(this, tls, host, deadline, cancellationToken);

    /// <summary>Sends as much data as possible without blocking. The next call must start with the first unsent byte.</summary>
    /// <returns>The number of bytes sent, or 0 if the send buffer is full.</returns>
    /// <exception cref="SocketException">The connection was lost.</exception>
    /// <exception cref="IOException">The TLS connection was lost.</exception>
    public int SendSome(ReadOnlySpan<byte> bytes) => _tls is { } tls ? tls.SendSome(bytes) : SendRaw(bytes);

    /// <summary>
    /// Blocks until data is available and reads it. Returns 0 if the peer closed the connection or <see cref="Shutdown"/> was called.
    /// </summary>
    /// <exception cref="SocketException">The connection was lost.</exception>
    /// <exception cref="IOException">The TLS connection was lost.</exception>
    public int Receive(Span<byte> buffer)
    {
        if (_tls is not { } tls)
        {
            return ReceiveRaw(buffer);
        }

        tls.ClearDeadline();
        return tls.Receive(buffer);
    }

    /// <summary>
    /// Blocks until data is available or the deadline passes. A TLS connection uses the deadline that was passed to <see cref="Encrypt"/>
    /// instead.
    /// </summary>
    /// <exception cref="TimeoutException">The deadline passed.</exception>
    /// <exception cref="OperationCanceledException">The token was canceled.</exception>
    public int Receive(Span<byte> buffer, Deadline deadline, CancellationToken cancellationToken) =>
        _tls is { } tls ? tls.Receive(buffer) : ReceiveRaw(buffer, deadline, cancellationToken);

    /// <summary>Sends bytes directly on the socket, bypassing the TLS layer.</summary>
    internal int SendRaw(ReadOnlySpan<byte> bytes)
    {
        var sent = _socket.Send(bytes, SocketFlags.None, out var error);
        return error switch
        {
            SocketError.Success => sent,
            SocketError.WouldBlock => 0,
            _ => throw new SocketException((int)error),
        };
    }

    internal int ReceiveRaw(Span<byte> buffer)
    {
        while (true)
        {
            _ = _socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
            if (TryReceive(buffer, out var count))
            {
                return count;
            }
        }
    }

    internal int ReceiveRaw(Span<byte> buffer, Deadline deadline, CancellationToken cancellationToken)
    {
        Wait(_socket, SelectMode.SelectRead, deadline, cancellationToken);
        return TryReceive(buffer, out var count) ? count : ReceiveRaw(buffer, deadline, cancellationToken);
    }

    /// <summary>Waits until the socket is writable or the poll interval elapses.</summary>
    public void WaitUntilWritable() => _ = _socket.Poll(PollInterval, SelectMode.SelectWrite);

    /// <summary>Shuts down the connection and unblocks any pending receive. This method can be called from any thread.</summary>
    public void Shutdown()
    {
        try
        {
            // A zero linger time discards unsent data on close, so that a command that has already failed isn't delivered later.
            _socket.LingerState = new LingerOption(enable: true, seconds: 0);
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The socket is already closed.
        }
    }

    public void Dispose()
    {
        _tls?.Dispose();
        _socket.Dispose();
    }

    private static IPAddress[] Resolve(string host, Deadline deadline, CancellationToken cancellationToken) =>
        IPAddress.TryParse(host, out var address)
            ? [address]
            : Dns.GetHostAddressesAsync(host, cancellationToken).WaitAsync(deadline.Remaining, cancellationToken).GetAwaiter().GetResult();

    private static NodeSocket ConnectTo(EndPoint address, Deadline deadline, CancellationToken cancellationToken)
    {
        var protocol = address is IPEndPoint ? ProtocolType.Tcp : ProtocolType.Unspecified;
        var socket = new Socket(address.AddressFamily, SocketType.Stream, protocol) { Blocking = false };
        try
        {
            if (address is IPEndPoint remote)
            {
                socket.NoDelay = true;
                SetKeepAlive(socket);
                SynRetransmission.DisableForLoopback(socket, remote.Address);
            }

            StartConnect(socket, address);
            Wait(socket, SelectMode.SelectWrite, deadline, cancellationToken);
            var error = (int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
            return error == 0 ? new NodeSocket(socket) : throw new SocketException(error);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static void StartConnect(Socket socket, EndPoint address)
    {
        try
        {
            socket.Connect(address);
        }
        catch (SocketException exception) when (exception.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // The connection is in progress. The caller polls the socket for the result.
        }
    }

    private static void SetKeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, optionValue: true);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KernelTimeoutSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveIntervalSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveRetries);
            if (OperatingSystem.IsLinux())
            {
                socket.SetRawSocketOption(LinuxTcpLevel, LinuxTcpUserTimeout, BitConverter.GetBytes(KernelTimeoutSeconds * 1000));
            }
        }
        catch (SocketException)
        {
            // Not every platform supports these options, and the connection works without them.
        }
    }

    private static void Wait(Socket socket, SelectMode mode, Deadline deadline, CancellationToken cancellationToken)
    {
        // On Windows, a failed connect never makes the socket writable, so also poll for errors.
        while (!socket.Poll(PollInterval, mode) && !(mode == SelectMode.SelectWrite && socket.Poll(TimeSpan.Zero, SelectMode.SelectError)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (deadline.HasPassed)
            {
                throw new TimeoutException();
            }
        }
    }

    private bool TryReceive(Span<byte> buffer, out int count)
    {
        count = _socket.Receive(buffer, SocketFlags.None, out var error);
        return error switch
        {
            SocketError.Success => true,
            SocketError.WouldBlock => false,
            SocketError.Shutdown => true,
            _ => throw new SocketException((int)error),
        };
    }
}

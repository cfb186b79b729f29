using System.Net;
using System.Net.Sockets;
using RedisLib.Connections.Tls;

namespace RedisLib.Connections;

/// <summary>
/// A socket used without the thread pool: it never blocks on its own, and waiting is done by polling. On Linux this saves both the
/// epoll thread and the hop to a pool thread on every reply.
/// </summary>
internal sealed class NodeSocket : IDisposable
{
    /// <summary>The interval at which a wait looks whether it is to end early.</summary>
    private static readonly TimeSpan PollSlice = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// The kernel gives up on bytes that the peer does not acknowledge for so long, and probes a silent peer as often. Our own
    /// time-outs are shorter as a rule; this one also ends a connection whose process cannot run.
    /// </summary>
    private const int KernelTimeoutSeconds = 30;

    private const int KeepAliveIntervalSeconds = 5;
    private const int KeepAliveRetries = 3;

    // TCP_USER_TIMEOUT of Linux, which .NET has no name for: netinet/tcp.h.
    private const int LinuxTcpLevel = 6;
    private const int LinuxTcpUserTimeout = 18;

    private readonly Socket _socket;
    private TlsChannel? _tls;

    private NodeSocket(Socket socket) => _socket = socket;

    /// <summary>
    /// Connects to the first address of the host that accepts. The addresses share the time, so that one that leads nowhere leaves some to
    /// the next.
    /// </summary>
    /// <exception cref="SocketException">No address accepted, or the name is not known.</exception>
    /// <exception cref="TimeoutException">The deadline came first.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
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
                return ConnectTo(new IPEndPoint(addresses[^left], endpoint.Port), deadline.Share(left), cancellationToken);
            }
            catch (Exception exception) when (left > 1 && exception is (SocketException or TimeoutException))
            {
                // The failure of the last address is thrown.
            }
        }

        throw new SocketException((int)SocketError.HostNotFound);
    }

    /// <summary>The address that the socket is connected to.</summary>
    public IPEndPoint? Peer => _socket.RemoteEndPoint as IPEndPoint;

    /// <summary>Starts TLS on the socket.</summary>
    /// <param name="tls">The TLS settings, with the trusted authorities.</param>
    /// <param name="host">The name that was connected to.</param>
    /// <param name="deadline">The end of the attempt.</param>
    /// <param name="cancellationToken">Ends it early.</param>
    /// <exception cref="System.Security.Authentication.AuthenticationException">
    /// The server's certificate is not good, or the peer speaks no TLS.
    /// </exception>
    public void Encrypt(RedisTls tls, string host, Deadline deadline, CancellationToken cancellationToken) =>
        _tls = TlsChannel.Open(this, tls, host, deadline, cancellationToken);

    /// <summary>Sends as much as the kernel takes at once.</summary>
    /// <returns>The number of bytes; 0 when it takes none now. The next call begins with the bytes that were not taken.</returns>
    /// <exception cref="SocketException">The connection is broken.</exception>
    /// <exception cref="IOException">The same, when it is encrypted.</exception>
    public int SendSome(ReadOnlySpan<byte> bytes) => _tls is { } tls ? tls.SendSome(bytes) : SendPlain(bytes);

    /// <summary>Waits for bytes and takes them; 0 when the peer closed or <see cref="Shutdown"/> was called.</summary>
    /// <exception cref="SocketException">The connection is broken.</exception>
    /// <exception cref="IOException">The same, when it is encrypted.</exception>
    public int Receive(Span<byte> buffer)
    {
        if (_tls is not { } tls)
        {
            return ReceivePlain(buffer);
        }

        tls.EndLimit();
        return tls.Receive(buffer);
    }

    /// <summary>
    /// Receives as <see cref="Receive(Span{byte})"/> does, but for a limited time; of an encrypted connection that of
    /// <see cref="Encrypt"/>.
    /// </summary>
    /// <exception cref="TimeoutException">The deadline came first.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public int Receive(Span<byte> buffer, Deadline deadline, CancellationToken cancellationToken) =>
        _tls is { } tls ? tls.Receive(buffer) : ReceivePlain(buffer, deadline, cancellationToken);

    /// <summary>Sends as it is, encrypted or not.</summary>
    internal int SendPlain(ReadOnlySpan<byte> bytes)
    {
        var sent = _socket.Send(bytes, SocketFlags.None, out var error);
        return error switch
        {
            SocketError.Success => sent,
            SocketError.WouldBlock => 0,
            _ => throw new SocketException((int)error),
        };
    }

    internal int ReceivePlain(Span<byte> buffer)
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

    internal int ReceivePlain(Span<byte> buffer, Deadline deadline, CancellationToken cancellationToken)
    {
        Wait(_socket, SelectMode.SelectRead, deadline, cancellationToken);
        return TryReceive(buffer, out var count) ? count : ReceivePlain(buffer, deadline, cancellationToken);
    }

    /// <summary>Waits until the kernel takes bytes again, or a little while has gone by.</summary>
    public void WaitUntilWritable() => _ = _socket.Poll(PollSlice, SelectMode.SelectWrite);

    /// <summary>Ends the connection from any thread; a wait in <see cref="Receive(Span{byte})"/> returns.</summary>
    public void Shutdown()
    {
        try
        {
            // Closing then discards the kernel's unsent bytes: a command that failed must not be delivered later.
            _socket.LingerState = new LingerOption(enable: true, seconds: 0);
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The socket is closed already.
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
            if (protocol == ProtocolType.Tcp)
            {
                socket.NoDelay = true;
                SetKeepAlive(socket);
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
            // Under way; the socket becomes writable when it is decided.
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
            // A connection works without these options, which not every system has.
        }
    }

    private static void Wait(Socket socket, SelectMode mode, Deadline deadline, CancellationToken cancellationToken)
    {
        // On Windows a failed connect shows as an error only: the socket never becomes writable.
        while (!socket.Poll(PollSlice, mode) && !(mode == SelectMode.SelectWrite && socket.Poll(TimeSpan.Zero, SelectMode.SelectError)))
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

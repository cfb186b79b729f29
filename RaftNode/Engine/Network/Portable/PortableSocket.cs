using System.Net;
using System.Net.Sockets;

namespace RaftNode.Network.Portable;

/// <summary>Represents a connection that uses the cross-platform .NET socket API.</summary>
/// <param name="socket">The non-blocking socket, which is closed when this instance is disposed.</param>
/// <param name="path">The path of the Unix domain socket, or <see langword="null"/> for TCP.</param>
internal sealed class PortableSocket(Socket socket, string? path) : INetworkSocket, IPortablePollable
{
    private bool _wasAwaited;

    public Socket Socket { get; } = socket;

    public int Descriptor => (int)Socket.Handle;

    public bool IsUnix => path is not null;

    public bool IsLoopback => IsUnix || GetEndpoint(isRemote: true) is IPEndPoint endpoint && IPAddress.IsLoopback(endpoint.Address);

    public string RemoteAddress => FormatAddress(GetEndpoint(isRemote: true));

    public string LocalAddress => FormatAddress(GetEndpoint(isRemote: false));

    /// <summary>Disables Nagle's algorithm so that small replies are sent immediately.</summary>
    public void NoDelay() => Set(SocketOptionLevel.Tcp, SocketOptionName.NoDelay, 1);

    public void KeepAlive(int seconds)
    {
        Set(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, 1);
        Set(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, seconds);
        Set(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, Math.Max(1, seconds / INetworkSocket.KeepAliveProbes));
        Set(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, INetworkSocket.KeepAliveProbes);
    }

    public void LimitUnsent(int bytes) => Set(SocketOptionLevel.Socket, SocketOptionName.SendBuffer, bytes);

    public ConnectError? GetConnectError()
    {
        var failure = (SocketError)(int)Socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
        return failure == SocketError.Success
            ? null
            : new ConnectError(new SocketException((int)failure).Message, failure == SocketError.ConnectionRefused);
    }

    public int Receive(Span<byte> target)
    {
        var count = Socket.Receive(target, SocketFlags.None, out var error);
        return error == SocketError.Success ? count : IsTransient(error) ? -1 : 0;
    }

    public int Send(ReadOnlySpan<byte> bytes)
    {
        var count = Socket.Send(bytes, SocketFlags.None, out var error);
        return error == SocketError.Success ? count : IsTransient(error) ? 0 : -1;
    }

    /// <summary>Waits until data is available or the connection is closed, without consuming any data.</summary>
    public async Task WaitUntilReadableAsync()
    {
        _wasAwaited = true;
        try
        {
            await Socket.ReceiveAsync(Memory<byte>.Empty).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
        {
            // The next receive will report that the connection is closed.
        }
    }

    public void Dispose()
    {
        try
        {
            // Shut down gracefully first. Otherwise, .NET resets a connection with a pending receive, and the client loses the last reply.
            if (_wasAwaited)
            {
                Socket.Shutdown(SocketShutdown.Send);
            }
        }
        catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
        {
            // The connection is already closed.
        }

        Socket.Dispose();
    }

    private static bool IsTransient(SocketError error) =>
        error is SocketError.WouldBlock or SocketError.Interrupted or SocketError.NoBufferSpaceAvailable;

    private string FormatAddress(EndPoint? endpoint) => path is null ? endpoint?.ToString() ?? INetworkSocket.UnknownAddress : $"{path}:0";

    private EndPoint? GetEndpoint(bool isRemote)
    {
        try
        {
            return isRemote ? Socket.RemoteEndPoint : Socket.LocalEndPoint;
        }
        catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
        {
            return null;
        }
    }

    private void Set(SocketOptionLevel level, SocketOptionName option, int value)
    {
        try
        {
            Socket.SetSocketOption(level, option, value);
        }
        catch (SocketException)
        {
            // The connection works without the option. Valid ranges vary by platform, and macOS rejects all options after a connection
            // reset.
        }
    }
}

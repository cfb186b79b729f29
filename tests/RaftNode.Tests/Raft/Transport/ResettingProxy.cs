using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>A TCP proxy to a local port that can reset all of its connections on demand.</summary>
internal sealed class ResettingProxy : IDisposable
{
    private readonly ConcurrentDictionary<Socket, bool> _sockets = new();
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly int _target;
    private readonly Task _accepting;

    public ResettingProxy(int target)
    {
        _target = target;
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen(64);
        Port = ((IPEndPoint)_listener.LocalEndPoint!).Port;
        _accepting = AcceptAsync();
    }

    public int Port { get; }

    public int Resets { get; private set; }

    public void ResetAll()
    {
        foreach (var socket in _sockets.Keys)
        {
            Resets++;
            Reset(socket);
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        _accepting.Wait();
        ResetAll();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var near = await _listener.AcceptAsync();
                _ = ForwardAsync(near);
            }
        }
        catch (SocketException)
        {
            // The listener was disposed while an accept was pending.
        }
        catch (ObjectDisposedException)
        {
            // The listener was disposed before the next accept started.
        }
    }

    private async Task ForwardAsync(Socket near)
    {
        var far = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _sockets[near] = true;
        _sockets[far] = true;
        try
        {
            await far.ConnectAsync(new IPEndPoint(IPAddress.Loopback, _target));
            await Task.WhenAny(CopyAsync(near, far), CopyAsync(far, near));
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The connection was reset.
        }

        Reset(near);
        Reset(far);
    }

    private static async Task CopyAsync(Socket from, Socket to)
    {
        var buffer = new byte[64 * 1024];
        for (var count = 1; count > 0;)
        {
            count = await from.ReceiveAsync(buffer, SocketFlags.None);
            for (var sent = 0; sent < count;)
            {
                sent += await to.SendAsync(buffer.AsMemory(sent, count - sent), SocketFlags.None);
            }
        }
    }

    private void Reset(Socket socket)
    {
        if (!_sockets.TryRemove(socket, out _))
        {
            return;
        }

        try
        {
            socket.LingerState = new LingerOption(enable: true, seconds: 0);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // The socket is already closed.
        }

        socket.Dispose();
    }
}

using System.Net;
using System.Net.Sockets;

namespace RaftNode.Network.Portable;

/// <summary>
/// A loopback UDP socket that other threads use to interrupt a select call. The socket is connected to itself, so it receives no other
/// traffic.
/// </summary>
internal sealed class WakeSocket : IDisposable
{
    private bool _isSet;

    public WakeSocket()
    {
        Socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Socket.Connect(Socket.LocalEndPoint!);
        Socket.Blocking = false;
    }

    public Socket Socket { get; } = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);

    /// <summary>Makes the socket readable. Multiple calls before the next <see cref="Reset"/> send only one datagram.</summary>
    public void Set()
    {
        if (Interlocked.Exchange(ref _isSet, true))
        {
            return;
        }

        try
        {
            Socket.Send([1]);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            // Either the event loop has exited, or the system is out of buffers and the wait will end at its timeout.
            Volatile.Write(ref _isSet, false);
        }
    }

    public void Reset()
    {
        Socket.Receive(stackalloc byte[1], SocketFlags.None, out _);
        Interlocked.Exchange(ref _isSet, false);
    }

    public void Dispose() => Socket.Dispose();
}

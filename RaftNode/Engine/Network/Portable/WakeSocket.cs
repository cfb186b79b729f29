using System.Net;
using System.Net.Sockets;

namespace RaftNode.Network.Portable;

/// <summary>A socket that other threads make readable to end a select. It is connected to itself, so it receives nothing else.</summary>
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

    /// <summary>Makes the socket readable. One datagram stands for all calls until the next <see cref="Reset"/>.</summary>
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
        catch (Exception problem) when (problem is SocketException or ObjectDisposedException)
        {
            // The event loop has ended, or the system is out of buffers and the wait ends by its timeout.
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

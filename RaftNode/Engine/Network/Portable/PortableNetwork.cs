using System.Net;
using System.Net.Sockets;
using RedisTopologies.Shared;

namespace RaftNode.Network.Portable;

/// <summary>Implements networking with the cross-platform .NET socket API.</summary>
internal sealed class PortableNetwork : INetwork
{
    public IPoller CreatePoller() => new SelectPoller();

    public IListener CreateListener(Socket socket, string? path) => new PortableListener(socket, path);

    public INetworkSocket BeginConnect(IPEndPoint endpoint)
    {
        try
        {
            var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false, NoDelay = true };
            Begin(socket, endpoint);
            return new PortableSocket(socket, path: null);
        }
        catch (SocketException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }

    private static void Begin(Socket socket, IPEndPoint endpoint)
    {
        try
        {
            // Bind explicitly, because .NET then allows a listener to reuse the port.
            // The ephemeral port may be the configured port of a node that starts later.
            socket.Bind(new IPEndPoint(endpoint.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, 0));
            SynRetransmission.DisableForLoopback(socket, endpoint.Address);
            socket.Connect(endpoint);
        }
        catch (SocketException exception) when (exception.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // The connection attempt continues in the background.
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }
}

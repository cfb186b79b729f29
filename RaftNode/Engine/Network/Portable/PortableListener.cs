using System.Net.Sockets;

namespace RaftNode.Network.Portable;

/// <summary>Accepts incoming connections using the cross-platform .NET socket API.</summary>
internal sealed class PortableListener(Socket listener, string? path) : IListener, IPortablePollable
{
    public Socket Socket => listener;

    public int Descriptor => (int)listener.Handle;

    public AcceptResult TryAccept(out INetworkSocket? socket)
    {
        socket = null;
        if (!listener.Poll(0, SelectMode.SelectRead))
        {
            return AcceptResult.NonePending;
        }

        try
        {
            var accepted = new PortableSocket(listener.Accept(), path);
            accepted.Socket.Blocking = false;
            if (path is null)
            {
                accepted.NoDelay();
            }

            socket = accepted;
            return AcceptResult.Accepted;
        }
        catch (SocketException exception)
        {
            // A client that disconnected before it was accepted shouldn't cause the server to pause accepting.
            return exception.SocketErrorCode
                is SocketError.WouldBlock or SocketError.Interrupted or SocketError.ConnectionAborted or SocketError.ConnectionReset
                ? AcceptResult.NonePending
                : AcceptResult.Exhausted;
        }
    }

    public void Dispose() => listener.Dispose();
}

using System.Net;
using System.Net.Sockets;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Tests.Raft.Transport.Handshakes;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>A fake peer that connects to a node through a socket that the test controls directly.</summary>
internal sealed class RawPeer : IDisposable
{
    private readonly ProtocolEnd _end;

    public RawPeer(int port, ulong id, ulong target, Guid? instance = null)
    {
        var self = HandshakePair.CreateSettings(id, cluster: "tests") with { Instance = instance ?? Guid.NewGuid() };
        _end = ProtocolEnd.Create(self, target, new byte[Hello.NonceBytes]);
        Socket.ReceiveTimeout = 10_000;
        Socket.Connect(IPAddress.Loopback, port);
    }

    public Socket Socket { get; } = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ProtocolEnd End => _end;

    /// <summary>Performs the authentication handshake.</summary>
    public RawPeer Authenticate()
    {
        _end.Protocol.Begin();
        SendAll();
        while (!_end.Protocol.IsEstablished && _end.Protocol.Rejection is null)
        {
            Receive();
            SendAll();
        }

        return this;
    }

    public void SendAll()
    {
        var bytes = _end.Take(int.MaxValue);
        if (bytes.Length > 0)
        {
            Socket.Send(bytes);
        }
    }

    /// <summary>Receives available data, blocking until some arrives.</summary>
    /// <returns>The number of bytes received, or 0 if the connection was closed.</returns>
    public int Receive()
    {
        var buffer = new byte[64 * 1024];
        var count = Socket.Receive(buffer);
        _end.Feed(buffer.AsSpan(0, count));
        return count;
    }

    /// <summary>Receives data until the remote side closes the connection.</summary>
    public void ReceiveUntilClosed()
    {
        try
        {
            while (Receive() > 0)
            {
            }
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionReset)
        {
            // A reset also means that the connection is closed.
        }
    }

    public void Dispose() => Socket.Dispose();
}

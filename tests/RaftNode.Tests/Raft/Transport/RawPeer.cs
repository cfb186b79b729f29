using System.Net;
using System.Net.Sockets;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Tests.Raft.Transport.Handshakes;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>Somebody who connects with a node by a socket that the test has in its hands.</summary>
internal sealed class RawPeer : IDisposable
{
    private readonly ProtocolEnd _end;

    public RawPeer(int port, ulong id, ulong target, Guid? instance = null)
    {
        var self = HandshakePair.Self(id, cluster: "tests") with { Instance = instance ?? Guid.NewGuid() };
        _end = ProtocolEnd.Of(self, target, new byte[Hello.NonceBytes]);
        Socket.ReceiveTimeout = 10_000;
        Socket.Connect(IPAddress.Loopback, port);
    }

    public Socket Socket { get; } = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ProtocolEnd End => _end;

    /// <summary>Proves who it is.</summary>
    public RawPeer Prove()
    {
        _end.Protocol.Begin();
        SendAll();
        while (!_end.Protocol.IsEstablished && _end.Protocol.Refusal is null)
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

    /// <summary>Receives what has come, or waits for it.</summary>
    /// <returns>The number of bytes that came; 0 at the end.</returns>
    public int Receive()
    {
        var buffer = new byte[64 * 1024];
        var count = Socket.Receive(buffer);
        _end.Feed(buffer.AsSpan(0, count));
        return count;
    }

    /// <summary>Receives until the other end has closed the connection.</summary>
    public void ReceiveToTheEnd()
    {
        try
        {
            while (Receive() > 0)
            {
            }
        }
        catch (SocketException problem) when (problem.SocketErrorCode == SocketError.ConnectionReset)
        {
            // That is an end too.
        }
    }

    public void Dispose() => Socket.Dispose();
}

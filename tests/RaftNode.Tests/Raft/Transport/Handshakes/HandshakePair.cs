using System.Text;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Connections;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Handshakes;

namespace RaftNode.Tests.Raft.Transport.Handshakes;

/// <summary>Connects the two ends of a peer connection in memory, without a network.</summary>
internal sealed class HandshakePair
{
    public const string Cluster = "one cluster";

    private static readonly byte[] Nonce = new byte[Hello.NonceBytes];

    public HandshakePair(TransportSettings? dialer = null, ulong target = 2, Func<PeerIdentity, PeerRejection?>? admit = null)
    {
        Dialer = ProtocolEnd.Create(dialer ?? CreateSettings(1), target, Nonce);
        Acceptor = new ProtocolEnd(new Handshake(CreateSettings(2), target: null, Nonce, peer => admit?.Invoke(peer)));
        Dialer.Protocol.Begin();
        Acceptor.Protocol.Begin();
    }

    public ProtocolEnd Dialer { get; }

    public ProtocolEnd Acceptor { get; }

    public static TransportSettings CreateSettings(ulong id, string cluster = Cluster, string secret = "a secret") =>
        new() { Cluster = cluster, Id = id, Instance = new Guid((int)id, 0, 0, new byte[8]), Secret = Encoding.UTF8.GetBytes(secret) };

    /// <summary>Exchanges data between the two ends until neither has anything left to send.</summary>
    public HandshakePair Exchange(int chunkBytes = int.MaxValue)
    {
        while (Dialer.Pass(Acceptor, chunkBytes) | Acceptor.Pass(Dialer, chunkBytes))
        {
        }

        return this;
    }
}

/// <summary>Represents one end of a peer connection and records the messages that it receives.</summary>
internal sealed class ProtocolEnd(Handshake handshake)
{
    public ConnectionProtocol Protocol { get; } = new(handshake, maxMessageBytes: 100_000_000);

    public List<byte[]> Messages { get; } = [];

    public int EstablishedCount { get; private set; }

    /// <summary>Creates a connection end that accepts any peer that knows the shared secret.</summary>
    public static ProtocolEnd Create(TransportSettings self, ulong? target, byte[] nonce) =>
        new(new Handshake(self, target, nonce, _ => null));

    public void Feed(ReadOnlySpan<byte> bytes)
    {
        while (Protocol.Read(ref bytes) is { } frame)
        {
            if (frame.Kind == FrameKind.Message)
            {
                Messages.Add(frame.Payload.ToArray());
            }
            else
            {
                EstablishedCount++;
            }
        }
    }

    /// <summary>Removes and returns up to <paramref name="maxBytes"/> bytes of pending output.</summary>
    public byte[] Take(int maxBytes)
    {
        var unsent = Protocol.Unsent;
        var taken = unsent[..Math.Min(maxBytes, unsent.Length)].ToArray();
        Protocol.Sent(taken.Length);
        return taken;
    }

    /// <summary>Delivers pending output to the other end.</summary>
    /// <returns>Whether any bytes were delivered.</returns>
    public bool Pass(ProtocolEnd other, int maxBytes)
    {
        var taken = Take(maxBytes);
        other.Feed(taken);
        return taken.Length > 0;
    }
}

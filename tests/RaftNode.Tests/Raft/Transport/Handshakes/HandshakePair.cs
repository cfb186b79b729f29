using System.Text;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Connections;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Handshakes;

namespace RaftNode.Tests.Raft.Transport.Handshakes;

/// <summary>Both ends of a connection without a network between them.</summary>
internal sealed class HandshakePair
{
    public const string Cluster = "one cluster";

    private static readonly byte[] Nonce = new byte[Hello.NonceBytes];

    public HandshakePair(TransportSettings? dialer = null, ulong target = 2, Func<PeerIdentity, Refusal?>? admit = null)
    {
        Dialer = ProtocolEnd.Of(dialer ?? Self(1), target, Nonce);
        Acceptor = new ProtocolEnd(new Handshake(Self(2), target: null, Nonce, (peer, _) => admit?.Invoke(peer)));
        Dialer.Protocol.Begin();
        Acceptor.Protocol.Begin();
    }

    public ProtocolEnd Dialer { get; }

    public ProtocolEnd Acceptor { get; }

    public static TransportSettings Self(ulong id, string cluster = Cluster, string secret = "a secret") =>
        new() { Cluster = cluster, Id = id, Instance = new Guid((int)id, 0, 0, new byte[8]), Secret = Encoding.UTF8.GetBytes(secret) };

    /// <summary>Lets both talk until neither has anything to say.</summary>
    public HandshakePair Talk(int pieceBytes = int.MaxValue)
    {
        while (Dialer.Pass(Acceptor, pieceBytes) | Acceptor.Pass(Dialer, pieceBytes))
        {
        }

        return this;
    }
}

/// <summary>One end of a connection, and what has come out at it.</summary>
internal sealed class ProtocolEnd(Handshake handshake)
{
    public ConnectionProtocol Protocol { get; } = new(handshake, maxMessageBytes: 100_000_000);

    public List<byte[]> Messages { get; } = [];

    public int EstablishedCount { get; private set; }

    /// <summary>An end that admits every peer that knows the secret.</summary>
    public static ProtocolEnd Of(TransportSettings self, ulong? target, byte[] nonce) =>
        new(new Handshake(self, target, nonce, (_, _) => null));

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

    /// <summary>Takes from what is to be sent.</summary>
    public byte[] Take(int maxBytes)
    {
        var unsent = Protocol.Unsent;
        var taken = unsent[..Math.Min(maxBytes, unsent.Length)].ToArray();
        Protocol.Sent(taken.Length);
        return taken;
    }

    /// <summary>Passes on what is to be sent.</summary>
    /// <returns>Whether there was something.</returns>
    public bool Pass(ProtocolEnd other, int maxBytes)
    {
        var taken = Take(maxBytes);
        other.Feed(taken);
        return taken.Length > 0;
    }
}

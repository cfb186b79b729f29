using System.Security.Cryptography;
using System.Text;
using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Sending;

namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>One end of the mutual authentication. The dialer sends Hello and Proof; the acceptor answers Challenge and Welcome.</summary>
/// <param name="self">The identity and the secret of this end.</param>
/// <param name="target">The id of the dialed member; null at the acceptor.</param>
/// <param name="nonce">Random bytes, <see cref="Hello.NonceBytes"/> of them.</param>
/// <param name="admit">Returns the reason to refuse an authenticated peer of a protocol version, or null.</param>
internal sealed class Handshake(TransportSettings self, ulong? target, ReadOnlyMemory<byte> nonce, Func<PeerIdentity, int, Refusal?> admit)
{
    private readonly byte[] _cluster = Encoding.UTF8.GetBytes(self.Cluster);
    private byte[] _hello = [];
    private byte[] _challenge = [];

    /// <summary>The frame that has to come next; null after the last one.</summary>
    public FrameKind? Expected { get; private set; } = target is null ? FrameKind.Hello : FrameKind.Challenge;

    /// <summary>The other end's identity, a mere claim until the handshake has succeeded.</summary>
    public PeerIdentity Peer { get; private set; } = new(target ?? 0, Guid.Empty);

    /// <summary>The negotiated protocol version; 0 before it is known.</summary>
    public int Version { get; private set; }

    // Each end signs its own label, so that a proof cannot be reflected to its sender. The labels are part of the wire format.
    private static ReadOnlySpan<byte> DialerLabel => "RaftNode peer 1: who connected"u8;

    private static ReadOnlySpan<byte> AcceptorLabel => "RaftNode peer 1: who accepted"u8;

    /// <summary>Writes the dialer's Hello. The acceptor is silent until it has read one.</summary>
    public void Begin(SendBuffer output)
    {
        if (target is { } id)
        {
            _hello = new Hello(ProtocolVersions.Oldest, ProtocolVersions.Newest, self.Identity, id, nonce, _cluster).Encode();
            output.Write(FrameKind.Hello, _hello);
        }
    }

    /// <summary>Answers a frame, or returns the reason to refuse the other end.</summary>
    /// <exception cref="PeerProtocolException">The frame is malformed or out of order.</exception>
    public Refusal? Answer(Frame frame, SendBuffer output) => frame.Kind switch
    {
        var kind when kind != Expected => throw new PeerProtocolException($"a frame of kind {(byte)kind} is out of the handshake's order"),
        FrameKind.Hello => AnswerHello(frame.Payload.ToArray(), output),
        FrameKind.Challenge => AnswerChallenge(frame.Payload.ToArray(), output),
        _ => AnswerProof(frame.Payload.Span, output),
    };

    private Refusal? AnswerHello(byte[] bytes, SendBuffer output)
    {
        var hello = Hello.Decode(bytes);
        Peer = hello.From;
        var refusal = CheckVersions(hello.OldestVersion, hello.NewestVersion)
            ?? CheckCluster(hello.Cluster.Span)
            ?? CheckTarget(hello.To, self.Id)
            ?? (Peer.Id == self.Id ? new(RefusalReason.Duplicate, $"both ends call themselves member {self.Id}") : null);
        if (refusal is null)
        {
            var challenge = new Challenge(Math.Min(ProtocolVersions.Newest, hello.NewestVersion), self.Identity, nonce);
            (_hello, _challenge, Version, Expected) = (bytes, challenge.Encode(), challenge.Version, FrameKind.Proof);
            output.Write(FrameKind.Challenge, _challenge);
        }

        return refusal;
    }

    private Refusal? AnswerChallenge(byte[] bytes, SendBuffer output)
    {
        var challenge = Challenge.Decode(bytes);
        var refusal = CheckVersions(challenge.Version, challenge.Version) ?? CheckTarget(Peer.Id, challenge.From.Id);
        if (refusal is null)
        {
            (_challenge, Peer, Version, Expected) = (bytes, challenge.From, challenge.Version, FrameKind.Welcome);
            output.Write(FrameKind.Proof, ProofOf(DialerLabel));
        }

        return refusal;
    }

    private Refusal? AnswerProof(ReadOnlySpan<byte> proof, SendBuffer output)
    {
        var isAcceptor = target is null;
        var refusal = CryptographicOperations.FixedTimeEquals(proof, ProofOf(isAcceptor ? DialerLabel : AcceptorLabel))
            ? admit(Peer, Version)
            : new(RefusalReason.Secret, $"member {Peer.Id} does not know the secret of member {self.Id} (raft.secret)");
        if (refusal is null && isAcceptor)
        {
            output.Write(FrameKind.Welcome, ProofOf(AcceptorLabel));
        }

        Expected = null;
        return refusal;
    }

    private static Refusal? CheckVersions(int oldest, int newest) =>
        oldest <= ProtocolVersions.Newest && newest >= ProtocolVersions.Oldest ? null : new(
            RefusalReason.Version,
            $"one end speaks protocol versions {ProtocolVersions.Oldest} to {ProtocolVersions.Newest}, the other {oldest} to {newest}");

    private Refusal? CheckCluster(ReadOnlySpan<byte> cluster) => cluster.SequenceEqual(_cluster)
        ? null
        : new(RefusalReason.Cluster, $"member {self.Id} belongs to another cluster than member {Peer.Id}");

    private static Refusal? CheckTarget(ulong dialed, ulong found) =>
        dialed == found ? null : new(RefusalReason.Target, $"member {dialed} was looked for, and member {found} listens there");

    /// <summary>HMAC-SHA256 of the transcript, which has both nonces. Length prefixes keep its fields apart.</summary>
    private byte[] ProofOf(ReadOnlySpan<byte> label) =>
        HMACSHA256.HashData(self.Secret.Span, new MessageWriter().Counted(label).Counted(_hello).Counted(_challenge).Written.Span);
}

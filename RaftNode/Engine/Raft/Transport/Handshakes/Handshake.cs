using System.Security.Cryptography;
using System.Text;
using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Sending;

namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>
/// Implements one side of the mutual authentication handshake. The connecting node sends Hello and Proof, and the accepting node replies
/// with Challenge and Welcome.
/// </summary>
/// <param name="self">The identity and shared secret of this node.</param>
/// <param name="target">The ID of the node being dialed, or null for an inbound connection.</param>
/// <param name="nonce">A random nonce of <see cref="Hello.NonceBytes"/> bytes.</param>
/// <param name="admit">
/// A function that checks an authenticated peer and its protocol version. It returns a rejection, or null to accept the peer.
/// </param>
internal sealed class Handshake(TransportSettings self, ulong? target, ReadOnlyMemory<byte> nonce, Func<PeerIdentity, int, Refusal?> admit)
{
    private readonly byte[] _cluster = Encoding.UTF8.GetBytes(self.Cluster);
    private byte[] _hello = [];
    private byte[] _challenge = [];

    /// <summary>Gets the type of the next expected frame, or null if the handshake has finished.</summary>
    public FrameKind? Expected { get; private set; } = target is null ? FrameKind.Hello : FrameKind.Challenge;

    /// <summary>Gets the identity of the peer. The identity is unverified until the handshake succeeds.</summary>
    public PeerIdentity Peer { get; private set; } = new(target ?? 0, Guid.Empty);

    /// <summary>Gets the negotiated protocol version, or 0 if it hasn't been negotiated yet.</summary>
    public int Version { get; private set; }

    // Each side signs a different label to prevent reflection attacks. The labels are part of the wire format and must not change.
    private static ReadOnlySpan<byte> DialerLabel => "RaftNode peer 1: who connected"u8;

    private static ReadOnlySpan<byte> AcceptorLabel => "RaftNode peer 1: who accepted"u8;

    /// <summary>
    /// Starts the handshake by writing the Hello frame. Does nothing for an inbound connection, where the peer sends the first frame.
    /// </summary>
    public void Begin(SendBuffer output)
    {
        if (target is { } id)
        {
            _hello = new Hello(ProtocolVersions.Oldest, ProtocolVersions.Newest, self.Identity, id, nonce, _cluster).Encode();
            output.Write(FrameKind.Hello, _hello);
        }
    }

    /// <summary>
    /// Processes a handshake frame and writes the reply. Returns a rejection if the peer isn't accepted, or null otherwise.
    /// </summary>
    /// <exception cref="PeerProtocolException">The frame is malformed or out of order.</exception>
    public Refusal? Answer(Frame frame, SendBuffer output) => frame.Kind switch
    {
        var kind when kind != Expected => throw new PeerProtocolException($"Unexpected frame of type {(byte)kind} during the handshake."),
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
            ?? (Peer.Id == self.Id ? new(RefusalReason.Duplicate, $"both nodes have the ID {self.Id}") : null);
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
            : new(RefusalReason.Secret, $"node {Peer.Id} and node {self.Id} have different values for raft.secret");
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
            $"one node supports protocol versions {ProtocolVersions.Oldest} to {ProtocolVersions.Newest}, the other {oldest} to {newest}");

    private Refusal? CheckCluster(ReadOnlySpan<byte> cluster) => cluster.SequenceEqual(_cluster)
        ? null
        : new(RefusalReason.Cluster, $"node {self.Id} and node {Peer.Id} belong to different Raft groups");

    private static Refusal? CheckTarget(ulong dialed, ulong found) =>
        dialed == found ? null : new(RefusalReason.Target, $"expected node {dialed} at this address, but found node {found}");

    /// <summary>
    /// Computes the HMAC-SHA256 of the handshake transcript, which includes both nonces. The fields are length-prefixed so that the
    /// encoding is unambiguous.
    /// </summary>
    private byte[] ProofOf(ReadOnlySpan<byte> label) =>
        HMACSHA256.HashData(self.Secret.Span, new MessageWriter().Counted(label).Counted(_hello).Counted(_challenge).Written.Span);
}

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
/// <param name="admit">A function that checks an authenticated peer. It returns a rejection, or null to accept the peer.</param>
internal sealed class Handshake(TransportSettings self, ulong? target, ReadOnlyMemory<byte> nonce, Func<PeerIdentity, PeerRejection?> admit)
{
    /// <summary>The version of the node-to-node protocol. A peer is accepted if its range of versions includes this one.</summary>
    public const ushort Version = 4;

    private readonly byte[] _cluster = Encoding.UTF8.GetBytes(self.Cluster);
    private byte[] _hello = [];
    private byte[] _challenge = [];

    /// <summary>Gets the type of the next expected frame, or null if the handshake has finished.</summary>
    public FrameKind? Expected { get; private set; } = target is null ? FrameKind.Hello : FrameKind.Challenge;

    /// <summary>Gets the identity of the peer. The identity is unverified until the handshake succeeds.</summary>
    public PeerIdentity Peer { get; private set; } = new(target ?? 0, Guid.Empty);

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
            _hello = new Hello(Version, Version, self.Identity, id, nonce, _cluster).Encode();
            output.Write(FrameKind.Hello, _hello);
        }
    }

    /// <summary>
    /// Processes a handshake frame and writes the reply. Returns a rejection if the peer isn't accepted, or null otherwise.
    /// </summary>
    /// <exception cref="PeerProtocolException">The frame is malformed or out of order.</exception>
    public PeerRejection? Handle(Frame frame, SendBuffer output) => frame.Kind switch
    {
        var kind when kind != Expected => throw new PeerProtocolException($"Unexpected frame of type {(byte)kind} during the handshake."),
        FrameKind.Hello => HandleHello(frame.Payload.ToArray(), output),
        FrameKind.Challenge => HandleChallenge(frame.Payload.ToArray(), output),
        _ => HandleProof(frame.Payload.Span, output),
    };

    private PeerRejection? HandleHello(byte[] bytes, SendBuffer output)
    {
        var hello = Hello.Decode(bytes);
        Peer = hello.From;
        var rejection = CheckVersions(hello.OldestVersion, hello.NewestVersion)
            ?? CheckCluster(hello.Cluster.Span)
            ?? CheckTarget(hello.To, self.Id)
            ?? (Peer.Id == self.Id ? new(RejectionReason.Duplicate, $"both nodes have the ID {self.Id}") : null);
        if (rejection is null)
        {
            (_hello, _challenge, Expected) = (bytes, new Challenge(Version, self.Identity, nonce).Encode(), FrameKind.Proof);
            output.Write(FrameKind.Challenge, _challenge);
        }

        return rejection;
    }

    private PeerRejection? HandleChallenge(byte[] bytes, SendBuffer output)
    {
        var challenge = Challenge.Decode(bytes);
        var rejection = CheckVersions(challenge.Version, challenge.Version) ?? CheckTarget(Peer.Id, challenge.From.Id);
        if (rejection is null)
        {
            (_challenge, Peer, Expected) = (bytes, challenge.From, FrameKind.Welcome);
            output.Write(FrameKind.Proof, ComputeProof(DialerLabel));
        }

        return rejection;
    }

    private PeerRejection? HandleProof(ReadOnlySpan<byte> proof, SendBuffer output)
    {
        var isAcceptor = target is null;
        var rejection = CryptographicOperations.FixedTimeEquals(proof, ComputeProof(isAcceptor ? DialerLabel : AcceptorLabel))
            ? admit(Peer)
            : new(RejectionReason.Secret, $"node {Peer.Id} and node {self.Id} have different values for raft.secret");
        if (rejection is null && isAcceptor)
        {
            output.Write(FrameKind.Welcome, ComputeProof(AcceptorLabel));
        }

        Expected = null;
        return rejection;
    }

    private PeerRejection? CheckVersions(int oldest, int newest) => oldest <= Version && Version <= newest
        ? null
        : PeerRejection.ForVersion($"node {self.Id} uses protocol version {Version}, but node {Peer.Id} supports {oldest} to {newest}");

    private PeerRejection? CheckCluster(ReadOnlySpan<byte> cluster) => cluster.SequenceEqual(_cluster)
        ? null
        : new(RejectionReason.Cluster, $"node {self.Id} and node {Peer.Id} belong to different Raft groups");

    private static PeerRejection? CheckTarget(ulong dialed, ulong found) =>
        dialed == found ? null : new(RejectionReason.Target, $"expected node {dialed} at this address, but found node {found}");

    /// <summary>
    /// Computes the HMAC-SHA256 of the handshake transcript, which includes both nonces. The fields are length-prefixed so that the
    /// encoding is unambiguous.
    /// </summary>
    private byte[] ComputeProof(ReadOnlySpan<byte> label) =>
        HMACSHA256.HashData(
            self.Secret.Span, new MessageWriter().LengthPrefixed(label).LengthPrefixed(_hello).LengthPrefixed(_challenge).Written.Span);
}

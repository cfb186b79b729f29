using System.Security.Cryptography;
using System.Text;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Tests.Raft.Transport.Framing;

namespace RaftNode.Tests.Raft.Transport.Handshakes;

public sealed class HandshakeTests
{
    private const string UpgradeAdvice = "Upgrade the node that runs the older release, and keep its data directory";

    private static readonly byte[] ClusterBytes = Encoding.UTF8.GetBytes(HandshakePair.Cluster);

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(int.MaxValue)]
    public void Two_nodes_with_the_same_secret_complete_the_handshake(int chunkBytes)
    {
        var pair = new HandshakePair().Exchange(chunkBytes);

        Assert.True(pair.Dialer.Protocol.IsEstablished);
        Assert.True(pair.Acceptor.Protocol.IsEstablished);
        Assert.Equal(1, pair.Dialer.EstablishedCount);
        Assert.Equal(1, pair.Acceptor.EstablishedCount);
        Assert.Equal(HandshakePair.CreateSettings(2).Identity, pair.Dialer.Protocol.Peer);
        Assert.Equal(HandshakePair.CreateSettings(1).Identity, pair.Acceptor.Protocol.Peer);
    }

    [Fact]
    public void F10_a_dialer_with_the_wrong_secret_is_rejected_with_a_reason() =>
        AssertRejected(
            new HandshakePair(dialer: HandshakePair.CreateSettings(1, secret: "another")), RejectionReason.Secret, byAcceptor: true);

    [Fact]
    public void F10_a_dialer_from_another_cluster_is_rejected_with_a_reason() =>
        AssertRejected(
            new HandshakePair(dialer: HandshakePair.CreateSettings(1, cluster: "another cluster")),
            RejectionReason.Cluster,
            byAcceptor: true);

    [Fact]
    public void J11_a_dialer_that_expects_a_different_node_is_rejected_with_a_reason() =>
        AssertRejected(new HandshakePair(target: 3), RejectionReason.Target, byAcceptor: true);

    [Fact]
    public void B19_a_dialer_with_the_same_node_ID_is_rejected() =>
        AssertRejected(new HandshakePair(dialer: HandshakePair.CreateSettings(2)), RejectionReason.Duplicate, byAcceptor: true);

    [Fact]
    public void A_dialer_that_fails_the_admission_check_is_rejected_with_a_reason() =>
        AssertRejected(
            new HandshakePair(admit: _ => new PeerRejection(RejectionReason.Removed, "it was removed")),
            RejectionReason.Removed,
            byAcceptor: true);

    [Fact]
    public void The_admission_check_runs_only_after_authentication()
    {
        var checkedPeers = new List<PeerIdentity>();
        new HandshakePair(dialer: HandshakePair.CreateSettings(1, secret: "another"), admit: Admit).Exchange();
        Assert.Empty(checkedPeers);

        new HandshakePair(admit: Admit).Exchange();
        Assert.Equal([HandshakePair.CreateSettings(1).Identity], checkedPeers);

        PeerRejection? Admit(PeerIdentity peer)
        {
            checkedPeers.Add(peer);
            return null;
        }
    }

    [Fact]
    public void F10_an_acceptor_with_the_wrong_secret_is_rejected()
    {
        // Simulate an acceptor that accepts any proof but can't produce a valid proof of its own.
        var pair = new HandshakePair();
        var hello = pair.Dialer.Take(int.MaxValue);
        pair.Acceptor.Feed(hello);
        pair.Acceptor.Pass(pair.Dialer, int.MaxValue);
        pair.Dialer.Take(int.MaxValue);

        pair.Dialer.Feed(FrameStreams.Frame(FrameKind.Welcome, new byte[HMACSHA256.HashSizeInBytes]));

        Assert.False(pair.Dialer.Protocol.IsEstablished);
        Assert.Equal(RejectionReason.Secret, pair.Dialer.Protocol.Rejection!.Reason);
        Assert.False(pair.Dialer.Protocol.IsRejectedByPeer);
        pair.Dialer.Pass(pair.Acceptor, int.MaxValue);
        Assert.True(pair.Acceptor.Protocol.IsRejectedByPeer);
    }

    [Fact]
    public void F10_a_reflected_proof_is_rejected()
    {
        var pair = new HandshakePair();
        pair.Dialer.Pass(pair.Acceptor, int.MaxValue);
        pair.Acceptor.Pass(pair.Dialer, int.MaxValue);
        var proof = pair.Dialer.Take(int.MaxValue);

        pair.Dialer.Feed(FrameStreams.Frame(FrameKind.Welcome, proof.AsSpan(FrameHeader.Bytes)));

        Assert.False(pair.Dialer.Protocol.IsEstablished);
    }

    [Fact]
    public void F10_a_replayed_handshake_is_rejected()
    {
        var earlier = new HandshakePair();
        var recorded = earlier.Dialer.Take(int.MaxValue);
        earlier.Acceptor.Feed(recorded);
        earlier.Acceptor.Pass(earlier.Dialer, int.MaxValue);
        recorded = [.. recorded, .. earlier.Dialer.Take(int.MaxValue)];
        var nonce = new byte[Hello.NonceBytes];
        nonce[0] = 1;
        var later = ProtocolEnd.Create(HandshakePair.CreateSettings(2), target: null, nonce);

        later.Feed(recorded);

        Assert.False(later.Protocol.IsEstablished);
        Assert.Equal(RejectionReason.Secret, later.Protocol.Rejection!.Reason);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 3)]
    [InlineData(5, 9)]
    public void A_peer_without_this_protocol_version_is_rejected_and_both_ends_learn_what_to_do(ushort oldest, ushort newest)
    {
        var hello = new Hello(oldest, newest, HandshakePair.CreateSettings(1).Identity, 2, new byte[Hello.NonceBytes], ClusterBytes);
        var pair = new HandshakePair();

        pair.Acceptor.Feed(FrameStreams.Frame(FrameKind.Hello, hello.Encode()));
        pair.Acceptor.Pass(pair.Dialer, int.MaxValue);

        var expected = new PeerRejection(
            RejectionReason.Version, $"node 2 uses protocol version 4, but node 1 supports {oldest} to {newest}. {UpgradeAdvice}");
        Assert.Equal((expected, expected), (pair.Acceptor.Protocol.Rejection, pair.Dialer.Protocol.Rejection));
    }

    [Fact]
    public void A_node_that_an_older_release_rejects_adds_what_to_do()
    {
        const string Text = "one end speaks protocol versions 1 to 3, the other 4 to 4";
        var dialer = new HandshakePair().Dialer;

        dialer.Feed(FrameStreams.Frame(FrameKind.Refusal, new PeerRejection(RejectionReason.Version, Text).Encode()));

        Assert.Equal($"{Text}. {UpgradeAdvice}", dialer.Protocol.Rejection!.Text);
    }

    [Fact]
    public void B20_a_newer_node_that_still_supports_this_version_is_accepted()
    {
        var hello = new Hello(1, 9, HandshakePair.CreateSettings(1).Identity, 2, new byte[Hello.NonceBytes], ClusterBytes);
        var pair = new HandshakePair();

        pair.Acceptor.Feed(FrameStreams.Frame(FrameKind.Hello, hello.Encode()));

        Assert.Null(pair.Acceptor.Protocol.Rejection);
        Assert.Equal((byte)FrameKind.Challenge, pair.Acceptor.Take(int.MaxValue)[4]);
    }

    [Fact]
    public void A_challenge_with_an_older_protocol_version_is_rejected()
    {
        var dialer = new HandshakePair().Dialer;

        dialer.Feed(FrameStreams.Frame(
            FrameKind.Challenge, new Challenge(3, HandshakePair.CreateSettings(2).Identity, new byte[Hello.NonceBytes]).Encode()));

        Assert.Equal(RejectionReason.Version, dialer.Protocol.Rejection!.Reason);
    }

    [Fact]
    public void F10_a_flipped_bit_fails_the_handshake_with_PeerProtocolException()
    {
        var clean = new HandshakePair();
        var sent = 0;
        while (Exchange(clean, flippedBit: -1, ref sent))
        {
        }

        for (var bit = 0; bit < sent * 8; bit += 3)
        {
            var pair = new HandshakePair();
            var position = 0;
            try
            {
                while (Exchange(pair, bit, ref position))
                {
                }

                Assert.Fail($"Flipping bit {bit} was not detected.");
            }
            catch (PeerProtocolException)
            {
                Assert.False(pair.Dialer.Protocol.IsEstablished && pair.Acceptor.Protocol.IsEstablished);
            }
        }
    }

    [Fact]
    public void F10_random_frames_never_complete_the_handshake_and_throw_only_PeerProtocolException()
    {
        for (var seed = 0; seed < 3000; seed++)
        {
            var random = new Random(seed);
            var pair = new HandshakePair();
            var end = random.Next(2) == 0 ? pair.Dialer : pair.Acceptor;
            try
            {
                for (var i = 0; i < 6; i++)
                {
                    end.Feed(FrameStreams.Frame((FrameKind)random.Next(12), FrameStreams.Random(random, random.Next(200))));
                }
            }
            catch (PeerProtocolException)
            {
                // This is the only exception type that invalid input may cause.
            }

            Assert.False(end.Protocol.IsEstablished);
        }
    }

    [Fact]
    public void F10_a_client_that_is_not_a_Raft_node_gets_no_reply()
    {
        var pair = new HandshakePair();

        Assert.Throws<PeerProtocolException>(() => pair.Acceptor.Feed("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"u8));
        Assert.Empty(pair.Acceptor.Take(int.MaxValue));
    }

    [Fact]
    public void A_rejection_message_cannot_inject_log_lines()
    {
        var rejection = PeerRejection.Decode(new PeerRejection(RejectionReason.Secret, "no\n{\"level\":\"fake\"}").Encode());

        Assert.Equal("no?{\"level\":\"fake\"}", rejection.Text);
        Assert.Throws<PeerProtocolException>(() => PeerRejection.Decode([1]));
    }

    [Fact]
    public void Rejection_reason_codes_are_stable() => Assert.Equal(
        ["Version=1", "Cluster=2", "Target=3", "Secret=4", "Stranger=5", "Removed=6", "Duplicate=7", "ClearText=10"],
        Enum.GetValues<RejectionReason>().Select(reason => $"{reason}={(ushort)reason}"));

    private static void AssertRejected(HandshakePair pair, RejectionReason reason, bool byAcceptor)
    {
        pair.Exchange();

        Assert.False(pair.Dialer.Protocol.IsEstablished);
        Assert.False(pair.Acceptor.Protocol.IsEstablished);
        Assert.Equal(reason, pair.Dialer.Protocol.Rejection!.Reason);
        Assert.Equal(pair.Acceptor.Protocol.Rejection, pair.Dialer.Protocol.Rejection);
        Assert.Equal(byAcceptor, pair.Dialer.Protocol.IsRejectedByPeer);
        Assert.Equal(!byAcceptor, pair.Acceptor.Protocol.IsRejectedByPeer);
    }

    private static bool Exchange(HandshakePair pair, int flippedBit, ref int position)
    {
        var isMore = false;
        foreach (var (from, to) in new[] { (pair.Dialer, pair.Acceptor), (pair.Acceptor, pair.Dialer) })
        {
            var bytes = from.Take(int.MaxValue);
            isMore |= bytes.Length > 0;
            if (flippedBit >= position * 8 && flippedBit < (position + bytes.Length) * 8)
            {
                bytes[(flippedBit / 8) - position] ^= (byte)(1 << (flippedBit % 8));
            }

            position += bytes.Length;
            to.Feed(bytes);
        }

        return isMore;
    }
}

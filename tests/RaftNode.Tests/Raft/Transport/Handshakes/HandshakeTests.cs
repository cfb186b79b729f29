using System.Security.Cryptography;
using System.Text;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Tests.Raft.Transport.Framing;

namespace RaftNode.Tests.Raft.Transport.Handshakes;

public sealed class HandshakeTests
{
    private static readonly byte[] ClusterBytes = Encoding.UTF8.GetBytes(HandshakePair.Cluster);

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(int.MaxValue)]
    public void Two_members_with_the_same_secret_come_together(int pieceBytes)
    {
        var pair = new HandshakePair().Talk(pieceBytes);

        Assert.True(pair.Dialer.Protocol.IsEstablished);
        Assert.True(pair.Acceptor.Protocol.IsEstablished);
        Assert.Equal(1, pair.Dialer.EstablishedCount);
        Assert.Equal(1, pair.Acceptor.EstablishedCount);
        Assert.Equal(HandshakePair.Self(2).Identity, pair.Dialer.Protocol.Peer);
        Assert.Equal(HandshakePair.Self(1).Identity, pair.Acceptor.Protocol.Peer);
    }

    [Fact]
    public void F10_whoever_does_not_know_the_secret_is_refused_and_told_so() =>
        AreRefused(new HandshakePair(dialer: HandshakePair.Self(1, secret: "another")), RefusalReason.Secret, byAcceptor: true);

    [Fact]
    public void F10_a_member_of_another_cluster_is_refused_and_told_so() =>
        AreRefused(new HandshakePair(dialer: HandshakePair.Self(1, cluster: "another cluster")), RefusalReason.Cluster, byAcceptor: true);

    [Fact]
    public void J11_whoever_looks_for_another_member_than_listens_there_is_refused_and_told_so() =>
        AreRefused(new HandshakePair(target: 3), RefusalReason.Target, byAcceptor: true);

    [Fact]
    public void B19_both_ends_are_not_the_same_member() =>
        AreRefused(new HandshakePair(dialer: HandshakePair.Self(2)), RefusalReason.Duplicate, byAcceptor: true);

    [Fact]
    public void Whoever_may_not_stay_is_refused_and_told_so() =>
        AreRefused(new HandshakePair(admit: _ => new Refusal(RefusalReason.Removed, "it was removed")), RefusalReason.Removed, byAcceptor: true);

    [Fact]
    public void Who_may_not_stay_is_asked_only_of_those_who_have_proved_to_know_the_secret()
    {
        var asked = new List<PeerIdentity>();
        new HandshakePair(dialer: HandshakePair.Self(1, secret: "another"), admit: Ask).Talk();
        Assert.Empty(asked);

        new HandshakePair(admit: Ask).Talk();
        Assert.Equal([HandshakePair.Self(1).Identity], asked);

        Refusal? Ask(PeerIdentity peer)
        {
            asked.Add(peer);
            return null;
        }
    }

    [Fact]
    public void F10_whoever_listens_and_does_not_know_the_secret_is_refused_too()
    {
        // Simulate an acceptor that accepts any proof but can't produce a valid proof of its own.
        var pair = new HandshakePair();
        var hello = pair.Dialer.Take(int.MaxValue);
        pair.Acceptor.Feed(hello);
        pair.Acceptor.Pass(pair.Dialer, int.MaxValue);
        pair.Dialer.Take(int.MaxValue);

        pair.Dialer.Feed(FrameStreams.Frame(FrameKind.Welcome, new byte[HMACSHA256.HashSizeInBytes]));

        Assert.False(pair.Dialer.Protocol.IsEstablished);
        Assert.Equal(RefusalReason.Secret, pair.Dialer.Protocol.Refusal!.Reason);
        Assert.False(pair.Dialer.Protocol.IsRefusedByPeer);
        pair.Dialer.Pass(pair.Acceptor, int.MaxValue);
        Assert.True(pair.Acceptor.Protocol.IsRefusedByPeer);
    }

    [Fact]
    public void F10_a_proof_sent_back_to_whom_it_came_from_is_none()
    {
        var pair = new HandshakePair();
        pair.Dialer.Pass(pair.Acceptor, int.MaxValue);
        pair.Acceptor.Pass(pair.Dialer, int.MaxValue);
        var proof = pair.Dialer.Take(int.MaxValue);

        pair.Dialer.Feed(FrameStreams.Frame(FrameKind.Welcome, proof.AsSpan(FrameHeader.Bytes)));

        Assert.False(pair.Dialer.Protocol.IsEstablished);
    }

    [Fact]
    public void F10_what_was_said_on_an_earlier_connection_proves_nothing_on_another()
    {
        var earlier = new HandshakePair();
        var said = earlier.Dialer.Take(int.MaxValue);
        earlier.Acceptor.Feed(said);
        earlier.Acceptor.Pass(earlier.Dialer, int.MaxValue);
        said = [.. said, .. earlier.Dialer.Take(int.MaxValue)];
        var nonce = new byte[Hello.NonceBytes];
        nonce[0] = 1;
        var later = ProtocolEnd.Of(HandshakePair.Self(2), target: null, nonce);

        later.Feed(said);

        Assert.False(later.Protocol.IsEstablished);
        Assert.Equal(RefusalReason.Secret, later.Protocol.Refusal!.Reason);
    }

    [Fact]
    public void A_version_that_is_not_spoken_is_refused()
    {
        var hello = new Hello(ProtocolVersions.Newest + 1, 9, HandshakePair.Self(1).Identity, 2, new byte[Hello.NonceBytes], ClusterBytes);
        var pair = new HandshakePair();

        pair.Acceptor.Feed(FrameStreams.Frame(FrameKind.Hello, hello.Encode()));

        Assert.Equal(RefusalReason.Version, pair.Acceptor.Protocol.Refusal!.Reason);
    }

    [Fact]
    public void B20_a_newer_member_that_still_speaks_this_version_is_welcome()
    {
        var hello = new Hello(1, 9, HandshakePair.Self(1).Identity, 2, new byte[Hello.NonceBytes], ClusterBytes);
        var pair = new HandshakePair();

        pair.Acceptor.Feed(FrameStreams.Frame(FrameKind.Hello, hello.Encode()));

        Assert.Null(pair.Acceptor.Protocol.Refusal);
        Assert.Equal((byte)FrameKind.Challenge, pair.Acceptor.Take(int.MaxValue)[4]);
    }

    [Fact]
    public void B20_both_ends_speak_the_newest_version_that_both_know()
    {
        var pair = new HandshakePair().Talk();
        Assert.Equal(ProtocolVersions.Newest, pair.Dialer.Protocol.Version);
        Assert.Equal(ProtocolVersions.Newest, pair.Acceptor.Protocol.Version);

        var old = new Hello(1, 1, HandshakePair.Self(1).Identity, 2, new byte[Hello.NonceBytes], ClusterBytes);
        var acceptor = new HandshakePair().Acceptor;
        acceptor.Feed(FrameStreams.Frame(FrameKind.Hello, old.Encode()));
        Assert.Equal(1, Challenge.Decode(acceptor.Take(int.MaxValue).AsMemory(FrameHeader.Bytes)).Version);
        Assert.Equal(1, acceptor.Protocol.Version);

        var dialer = new HandshakePair().Dialer;
        dialer.Take(int.MaxValue);
        dialer.Feed(FrameStreams.Frame(FrameKind.Challenge, new Challenge(1, HandshakePair.Self(2).Identity, new byte[Hello.NonceBytes]).Encode()));
        Assert.Equal(1, dialer.Protocol.Version);
        Assert.Null(dialer.Protocol.Refusal);
    }

    [Fact]
    public void F10_any_flipped_bit_of_a_handshake_keeps_the_two_from_each_other_and_has_no_other_effect()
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
    public void F10_frames_out_of_turn_and_of_any_content_lead_to_the_one_exception_or_a_refusal()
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
    public void F10_whoever_is_no_member_is_answered_nothing()
    {
        var pair = new HandshakePair();

        Assert.Throws<PeerProtocolException>(() => pair.Acceptor.Feed("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"u8));
        Assert.Empty(pair.Acceptor.Take(int.MaxValue));
    }

    [Fact]
    public void A_refusal_cannot_break_the_lines_of_a_log()
    {
        var refusal = Refusal.Decode(new Refusal(RefusalReason.Secret, "no\n{\"level\":\"fake\"}").Encode());

        Assert.Equal("no?{\"level\":\"fake\"}", refusal.Text);
        Assert.Throws<PeerProtocolException>(() => Refusal.Decode([1]));
    }

    [Fact]
    public void The_numbers_of_refusals_never_change() => Assert.Equal(
        ["Version=1", "Cluster=2", "Target=3", "Secret=4", "Stranger=5", "Removed=6", "Duplicate=7", "ClearText=10"],
        Enum.GetValues<RefusalReason>().Select(reason => $"{reason}={(ushort)reason}"));

    private static void AreRefused(HandshakePair pair, RefusalReason reason, bool byAcceptor)
    {
        pair.Talk();

        Assert.False(pair.Dialer.Protocol.IsEstablished);
        Assert.False(pair.Acceptor.Protocol.IsEstablished);
        Assert.Equal(reason, pair.Dialer.Protocol.Refusal!.Reason);
        Assert.Equal(pair.Acceptor.Protocol.Refusal, pair.Dialer.Protocol.Refusal);
        Assert.Equal(byAcceptor, pair.Dialer.Protocol.IsRefusedByPeer);
        Assert.Equal(!byAcceptor, pair.Acceptor.Protocol.IsRefusedByPeer);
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

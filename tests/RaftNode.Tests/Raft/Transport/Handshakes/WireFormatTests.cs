using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Raft.Transport.Sending;
using RaftNode.Tests.Raft.Transport.Codec;
using RaftNode.Tests.Raft.Transport.Framing;

namespace RaftNode.Tests.Raft.Transport.Handshakes;

/// <summary>Tests that control frames stay compatible with releases 0.4 and later.</summary>
public sealed class WireFormatTests
{
    private const string DialerNonce = "000102030405060708090A0B0C0D0E0F101112131415161718191A1B1C1D1E1F";
    private const string AcceptorNonce = "202122232425262728292A2B2C2D2E2F303132333435363738393A3B3C3D3E3F";

    private const string HelloBytes = "526166744E6F6465" + "0100" + "0400" + "0100000000000000" + "0200000000000000"
        + "01000000000000000000000000000000" + DialerNonce + "6F6E6520636C7573746572";

    private const string ChallengeBytes = "0400" + "0200000000000000" + "02000000000000000000000000000000" + AcceptorNonce;

    [Fact]
    public void A_released_dialer_gets_the_same_bytes_as_from_its_own_release()
    {
        var acceptor = ProtocolEnd.Create(HandshakePair.CreateSettings(2), target: null, Convert.FromHexString(AcceptorNonce));

        acceptor.Feed(CreateFrame(FrameKind.Hello, HelloBytes));
        AssertSends(acceptor, FrameKind.Challenge, ChallengeBytes);
        acceptor.Feed(CreateFrame(FrameKind.Proof, "AC64D396AE424BCC401CACA2A9B48BF93BD0D0D0BF0951505952AD6D90D826C0"));
        AssertSends(acceptor, FrameKind.Welcome, "817A86D8D4D32B7CC7B9C7B72DB06CCD89EB8506C771EA0F0CACD4836CC79F80");
        Assert.True(acceptor.Protocol.IsEstablished);
    }

    [Fact]
    public void The_hello_frame_differs_from_the_released_one_only_in_the_minimum_version()
    {
        var dialer = ProtocolEnd.Create(HandshakePair.CreateSettings(1), target: 2, Convert.FromHexString(DialerNonce));
        dialer.Protocol.Begin();

        AssertSends(dialer, FrameKind.Hello, HelloBytes.Replace("01000400", "04000400", StringComparison.Ordinal));
        dialer.Feed(CreateFrame(FrameKind.Challenge, ChallengeBytes));
        Assert.Null(dialer.Protocol.Rejection);
    }

    [Fact]
    public void The_ping_and_rejection_frame_formats_are_stable()
    {
        var pair = new HandshakePair().Exchange();

        pair.Dialer.Protocol.Ping();
        AssertAndDeliver(pair.Dialer, pair.Acceptor, FrameKind.Ping, "");
        pair.Dialer.Protocol.Announce(new ClientPorts(Plaintext: 6379, Tls: 50_000));
        AssertAndDeliver(pair.Dialer, pair.Acceptor, FrameKind.Ping, "EB18" + "50C3");
        Assert.Equal(new ClientPorts(6379, 50_000), pair.Acceptor.Protocol.PeerPorts);

        pair.Dialer.Protocol.Reject(new PeerRejection(RejectionReason.Removed, "né"));
        AssertAndDeliver(pair.Dialer, pair.Acceptor, FrameKind.Refusal, "0600" + "6EC3A9");
        Assert.Equal(new PeerRejection(RejectionReason.Removed, "né"), pair.Acceptor.Protocol.Rejection);
    }

    [Fact]
    public void The_framing_of_a_large_message_is_stable()
    {
        var message = SampleMessages.Append(1, 2, payloadBytes: 70_000);
        var bytes = SampleMessages.ToBytes(MessageCodec.Encode(message));
        var (dialer, queue, sent) = (new HandshakePair().Exchange().Dialer, new SendQueue(new SendLimits()), new List<byte>());
        queue.Add(MessageCodec.Encode(message), isConnected: true);

        do
        {
            dialer.Protocol.Fill(queue);
            sent.AddRange(dialer.Take(int.MaxValue));
        }
        while (dialer.Protocol.HasPartialMessage);

        byte[] expected =
        [
            .. FrameStreams.Frame(FrameKind.PartsBegin, Convert.FromHexString("B2110100")),
            .. FrameStreams.Frame(FrameKind.Part, bytes.AsSpan(0, 65_536)),
            .. FrameStreams.Frame(FrameKind.Part, bytes.AsSpan(65_536)),
        ];
        Assert.Equal(expected, sent.ToArray());
    }

    [Fact]
    public void Each_malformed_handshake_frame_has_a_specific_error_message()
    {
        const string NotRaftNode = "The connecting client is not a Raft node.";
        var hello = Convert.FromHexString(HelloBytes);
        var withoutCluster = hello[..^HandshakePair.Cluster.Length];
        var challenge = Convert.FromHexString(ChallengeBytes);

        Assert.Equal(NotRaftNode, GetError(FrameKind.Hello, withoutCluster));
        Assert.Equal(NotRaftNode, GetError(FrameKind.Hello, [.. withoutCluster, .. new byte[65]]));
        Assert.Equal(NotRaftNode, GetError(FrameKind.Hello, [0, .. hello[1..]]));
        Assert.Equal("The connecting node sent the invalid node ID 0.", GetError(FrameKind.Hello, [.. hello[..12], 0, .. hello[13..]]));
        Assert.Equal("The remote server is not a Raft node.", GetError(FrameKind.Challenge, challenge[..^1]));
        Assert.Equal("The remote server is not a Raft node.", GetError(FrameKind.Challenge, [.. challenge, 0]));
        Assert.Equal("The rejection frame is truncated.", GetError(FrameKind.Refusal, [1]));
    }

    private static void AssertAndDeliver(ProtocolEnd from, ProtocolEnd to, FrameKind kind, string payload) =>
        to.Feed(AssertSends(from, kind, payload));

    private static byte[] AssertSends(ProtocolEnd from, FrameKind kind, string payload)
    {
        var sent = from.Take(int.MaxValue);
        Assert.Equal(Convert.ToHexString(CreateFrame(kind, payload)), Convert.ToHexString(sent));
        return sent;
    }

    private static byte[] CreateFrame(FrameKind kind, string payload) => FrameStreams.Frame(kind, Convert.FromHexString(payload));

    private static string GetError(FrameKind kind, byte[] payload)
    {
        var pair = new HandshakePair();
        var end = kind == FrameKind.Hello ? pair.Acceptor : pair.Dialer;
        return Assert.Throws<PeerProtocolException>(() => end.Feed(FrameStreams.Frame(kind, payload))).Message;
    }
}

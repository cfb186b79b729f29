using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Raft.Transport.Sending;
using RaftNode.Tests.Raft.Transport.Codec;
using RaftNode.Tests.Raft.Transport.Framing;
using RaftNode.Tests.Raft.Transport.Handshakes;

namespace RaftNode.Tests.Raft.Transport.Connections;

public sealed class ConnectionProtocolTests
{
    private readonly HandshakePair _pair = new HandshakePair().Exchange();
    private readonly SendQueue _queue = new(new SendLimits());

    [Fact]
    public void Messages_arrive_as_they_were_sent_and_in_their_order()
    {
        var sent = Enumerable.Range(1, 40).Select(index => SampleMessages.Append(1, 2, payloadBytes: index * 7000, index)).ToList();
        sent.ForEach(Send);

        Pass();

        Assert.Equal(sent, _pair.Acceptor.Messages.Select(message => MessageCodec.Decode(message)));
        Assert.Equal(0, _pair.Dialer.Protocol.UnsentBytes);
    }

    [Fact]
    public void J20_votes_and_heartbeats_wait_for_at_most_two_chunks_of_a_large_message()
    {
        Send(SampleMessages.Append(1, 2, payloadBytes: 10_000_000));
        _pair.Dialer.Protocol.Fill(_queue);
        var before = _pair.Dialer.Protocol.Unsent.Length;
        Assert.InRange(before, 1, SendBuffer.MaxBytes);

        Send(new VoteRequest(1, 2, 5, LogPosition.Origin, IsTransfer: false));
        Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        for (var passed = 0; passed < before; passed += 1000)
        {
            _pair.Dialer.Protocol.Fill(_queue);
            _pair.Dialer.Pass(_pair.Acceptor, 1000);
        }

        _pair.Dialer.Protocol.Fill(_queue);
        _pair.Dialer.Pass(_pair.Acceptor, SendBuffer.MaxBytes);
        Assert.Equal(["VoteRequest", "HeartbeatRequest"], Received());

        Pass();
        Assert.Equal(["VoteRequest", "HeartbeatRequest", "AppendRequest"], Received());
    }

    [Fact]
    public void A_partly_sent_message_is_finished_after_the_queue_moves_to_another_connection()
    {
        Send(SampleMessages.Append(1, 2, payloadBytes: 1_000_000));
        Send(SampleMessages.Append(1, 2, payloadBytes: 10, index: 2));
        _pair.Dialer.Protocol.Fill(_queue);
        Assert.True(_pair.Dialer.Protocol.HasPartialMessage);

        while (_pair.Dialer.Protocol.UnsentBytes > 0)
        {
            _pair.Dialer.Pass(_pair.Acceptor, 1000);
            _pair.Dialer.Protocol.Fill(queue: null);
        }

        Assert.Single(_pair.Acceptor.Messages);
        Assert.False(_queue.IsEmpty);
    }

    [Fact]
    public void No_message_is_sent_before_both_ends_are_authenticated()
    {
        var pair = new HandshakePair();
        Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        var hello = pair.Dialer.Protocol.Unsent.Length;

        pair.Dialer.Protocol.Fill(_queue);

        Assert.Equal(hello, pair.Dialer.Protocol.Unsent.Length);
        Assert.False(_queue.IsEmpty);
    }

    [Fact]
    public void A_peer_rejected_after_the_handshake_gets_the_reason_and_its_input_is_ignored()
    {
        _pair.Dialer.Protocol.Reject(new PeerRejection(RejectionReason.Removed, "it was removed"));
        Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        Pass();

        Assert.True(_pair.Acceptor.Protocol.IsRejectedByPeer);
        Assert.Equal("it was removed", _pair.Acceptor.Protocol.Rejection!.Text);
        Assert.False(_pair.Acceptor.Protocol.IsEstablished);
        _pair.Dialer.Feed("anything at all"u8);
        Assert.Empty(_pair.Acceptor.Messages);
    }

    [Fact]
    public void A_ping_delivers_no_message()
    {
        _pair.Dialer.Protocol.Ping();
        Pass();

        Assert.Empty(_pair.Acceptor.Messages);
        Assert.True(_pair.Acceptor.Protocol.IsEstablished);
    }

    [Fact]
    public void A_second_handshake_is_rejected() => Assert.Throws<PeerProtocolException>(
        () => _pair.Acceptor.Feed(FrameStreams.Frame(FrameKind.Hello, 1, 2, 3)));

    [Fact]
    [Trait("Duration", "Long")]
    public void J21_F10_stream_corruption_never_produces_a_message_that_was_not_sent()
    {
        var sent = SampleMessages.OfEachKind.Concat([SampleMessages.Append(1, 2, 100_000)]).ToList();
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var pair = new HandshakePair().Exchange();
            foreach (var message in sent)
            {
                _queue.Add(MessageCodec.Encode(message), isConnected: true);
            }

            var stream = new List<byte>();
            do
            {
                pair.Dialer.Protocol.Fill(_queue);
                stream.AddRange(pair.Dialer.Take(int.MaxValue));
            }
            while (pair.Dialer.Protocol.UnsentBytes > 0 || !_queue.IsEmpty);

            Damage(stream, random);
            try
            {
                foreach (var chunk in stream.Chunk(random.Next(1, 70_000)))
                {
                    pair.Acceptor.Feed(chunk);
                }
            }
            catch (PeerProtocolException)
            {
                // This is the only exception type that invalid input may cause.
            }

            Assert.All(pair.Acceptor.Messages, message => Assert.Contains(MessageCodec.Decode(message), sent));
        }
    }

    private static void Damage(List<byte> stream, Random random)
    {
        var at = random.Next(random.Next(2) == 0 ? 1500 : stream.Count - 64);
        switch (random.Next(4))
        {
            case 0:
                stream[at] ^= (byte)(1 << random.Next(8));
                break;
            case 1:
                stream.RemoveRange(at, random.Next(1, 64));
                break;
            case 2:
                stream.InsertRange(at, stream.GetRange(random.Next(1000), 64));
                break;
            default:
                stream.RemoveRange(at, stream.Count - at);
                break;
        }
    }

    private void Send(RaftMessage message) => _queue.Add(MessageCodec.Encode(message), isConnected: true);

    private void Pass()
    {
        do
        {
            _pair.Dialer.Protocol.Fill(_queue);
        }
        while (_pair.Dialer.Pass(_pair.Acceptor, 10_000));
    }

    private IEnumerable<string> Received() => _pair.Acceptor.Messages.Select(message => MessageCodec.Decode(message).GetType().Name);
}

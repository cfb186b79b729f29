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
    private readonly HandshakePair _pair = new HandshakePair().Talk();
    private readonly SendQueue _queue = new(new SendLimits());

    [Fact]
    public void Messages_arrive_as_they_were_sent_and_in_their_order()
    {
        var sent = Enumerable.Range(1, 40).Select(index => SomeMessages.Append(1, 2, payloadBytes: index * 7000, index)).ToList();
        sent.ForEach(Send);

        Pass();

        Assert.Equal(sent, _pair.Acceptor.Messages.Select(message => MessageCodec.Decode(message)));
        Assert.Equal(0, _pair.Dialer.Protocol.UnsentBytes);
    }

    [Fact]
    public void J20_votes_and_heartbeats_wait_for_no_more_than_two_parts_of_what_is_long()
    {
        Send(SomeMessages.Append(1, 2, payloadBytes: 10_000_000));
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
    public void What_was_begun_is_finished_when_the_rest_goes_another_way()
    {
        Send(SomeMessages.Append(1, 2, payloadBytes: 1_000_000));
        Send(SomeMessages.Append(1, 2, payloadBytes: 10, index: 2));
        _pair.Dialer.Protocol.Fill(_queue);
        Assert.True(_pair.Dialer.Protocol.IsWithinMessage);

        while (_pair.Dialer.Protocol.UnsentBytes > 0)
        {
            _pair.Dialer.Pass(_pair.Acceptor, 1000);
            _pair.Dialer.Protocol.Fill(queue: null);
        }

        Assert.Single(_pair.Acceptor.Messages);
        Assert.False(_queue.IsEmpty);
    }

    [Fact]
    public void Nothing_is_sent_before_both_have_proved_who_they_are()
    {
        var pair = new HandshakePair();
        Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        var hello = pair.Dialer.Protocol.Unsent.Length;

        pair.Dialer.Protocol.Fill(_queue);

        Assert.Equal(hello, pair.Dialer.Protocol.Unsent.Length);
        Assert.False(_queue.IsEmpty);
    }

    [Fact]
    public void Whoever_is_refused_later_is_told_why_and_is_not_listened_to_any_more()
    {
        _pair.Dialer.Protocol.Refuse(new Refusal(RefusalReason.Removed, "it was removed"));
        Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        Pass();

        Assert.True(_pair.Acceptor.Protocol.IsRefusedByPeer);
        Assert.Equal("it was removed", _pair.Acceptor.Protocol.Refusal!.Text);
        Assert.False(_pair.Acceptor.Protocol.IsEstablished);
        _pair.Dialer.Feed("anything at all"u8);
        Assert.Empty(_pair.Acceptor.Messages);
    }

    [Fact]
    public void A_ping_says_nothing()
    {
        _pair.Dialer.Protocol.Ping();
        Pass();

        Assert.Empty(_pair.Acceptor.Messages);
        Assert.True(_pair.Acceptor.Protocol.IsEstablished);
    }

    [Fact]
    public void A_second_handshake_is_refused() => Assert.Throws<PeerProtocolException>(
        () => _pair.Acceptor.Feed(FrameStreams.Frame(FrameKind.Hello, 1, 2, 3)));

    [Fact]
    public void J21_F10_no_damage_to_a_stream_of_messages_brings_one_that_was_not_sent()
    {
        var sent = SomeMessages.OfEachKind.Concat([SomeMessages.Append(1, 2, 100_000)]).ToList();
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var pair = new HandshakePair().Talk();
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
                foreach (var piece in stream.Chunk(random.Next(1, 70_000)))
                {
                    pair.Acceptor.Feed(piece);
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

using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Sending;
using RaftNode.Tests.Raft.Transport.Codec;

namespace RaftNode.Tests.Raft.Transport.Sending;

public sealed class SendQueueTests
{
    private static readonly SendLimits Limits = new() { MaxBulkBytes = 10_000, MaxWaitingBytes = 5_000, MaxUrgent = 3, MaxWaitingUrgent = 2 };

    private readonly SendQueue _queue = new(Limits);

    [Fact]
    public void Votes_go_first_and_then_what_is_urgent()
    {
        _queue.Add(Heartbeat(1), isConnected: true);
        _queue.Add(Vote(7), isConnected: true);

        Assert.Equal(MessageKind.VoteRequest, KindOf(_queue.TakeUrgent()));
        Assert.Equal(MessageKind.HeartbeatRequest, KindOf(_queue.TakeUrgent()));
        Assert.Null(_queue.TakeUrgent());
    }

    [Fact]
    public void A_vote_is_lost_only_for_a_later_one()
    {
        for (var term = 1; term <= 5000; term++)
        {
            _queue.Add(Vote(term), isConnected: term % 2 == 0);
            _queue.Add(Heartbeat(term), isConnected: true);
        }

        Assert.Equal(5000, ((VoteRequest)Decoded(_queue.TakeUrgent()!)).Term);
    }

    [Fact]
    public void The_oldest_heartbeats_are_lost_when_there_are_too_many()
    {
        for (var round = 1; round <= 5; round++)
        {
            Assert.True(_queue.Add(Heartbeat(round), isConnected: true));
        }

        Assert.Equal([3L, 4, 5], Enumerable.Range(0, 3).Select(_ => ((HeartbeatRequest)Decoded(_queue.TakeUrgent()!)).Round));
        Assert.Equal(0, _queue.Bytes);
    }

    [Fact]
    public void Without_a_connection_only_the_latest_heartbeats_wait()
    {
        for (var round = 1; round <= 5; round++)
        {
            _queue.Add(Heartbeat(round), isConnected: round <= 2);
        }

        Assert.Equal(4, ((HeartbeatRequest)Decoded(_queue.TakeUrgent()!)).Round);
        Assert.Equal(5, ((HeartbeatRequest)Decoded(_queue.TakeUrgent()!)).Round);
        Assert.Null(_queue.TakeUrgent());
    }

    [Fact]
    public void B21_when_there_are_too_many_entries_those_that_wait_are_lost_and_that_is_told()
    {
        Assert.True(_queue.Add(Append(4000), isConnected: true));
        Assert.True(_queue.Add(Append(4000), isConnected: true));
        Assert.False(_queue.Add(Append(4000), isConnected: true));

        Assert.InRange(_queue.Bytes, 4000, 4200);
        Assert.NotNull(_queue.TakeBulk());
        Assert.Null(_queue.TakeBulk());
    }

    [Fact]
    public void One_message_that_is_longer_than_the_limit_may_wait_alone()
    {
        Assert.True(_queue.Add(Append(100_000), isConnected: true));

        Assert.NotNull(_queue.TakeBulk());
    }

    [Fact]
    public void J16_without_a_connection_the_latest_entries_wait_for_one()
    {
        Assert.True(_queue.Add(Append(100, index: 1), isConnected: false));
        Assert.False(_queue.Add(Append(100, index: 2), isConnected: false));

        Assert.Equal(2, ((AppendRequest)Decoded(_queue.TakeBulk()!)).LastIndex);
        Assert.Null(_queue.TakeBulk());
    }

    [Fact]
    public void B21_without_a_connection_long_messages_do_not_wait()
    {
        Assert.False(_queue.Add(Append(6000), isConnected: false));

        Assert.True(_queue.IsEmpty);
        Assert.Equal(0, _queue.Bytes);
    }

    [Fact]
    public void A_message_is_taken_in_pieces_of_any_length()
    {
        var message = SomeMessages.OfEachKind.OfType<AppendRequest>().Single();
        for (var pieceBytes = 1; pieceBytes < MessageCodec.Encode(message).Length; pieceBytes++)
        {
            var outgoing = MessageCodec.Encode(message);
            var bytes = new List<byte>();
            while (outgoing.Length > 0)
            {
                var piece = new byte[Math.Min(pieceBytes, outgoing.Length)];
                outgoing.Take(piece);
                bytes.AddRange(piece);
            }

            Assert.Equal(message, MessageCodec.Decode(bytes.ToArray()));
        }
    }

    private static OutgoingMessage Vote(long term) => MessageCodec.Encode(new VoteRequest(1, 2, term, LogPosition.Origin, IsTransfer: false));

    private static OutgoingMessage Heartbeat(long round) => MessageCodec.Encode(new HeartbeatRequest(1, 2, 1, 0, round));

    private static OutgoingMessage Append(int bytes, long index = 1) => MessageCodec.Encode(SomeMessages.Append(1, 2, bytes, index));

    private static MessageKind? KindOf(OutgoingMessage? message) => (MessageKind?)message?.Kind;

    private static RaftMessage Decoded(OutgoingMessage message) => MessageCodec.Decode(SomeMessages.BytesOf(message));
}

using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Sending;
using RaftNode.Tests.Raft.Transport.Codec;

namespace RaftNode.Tests.Raft.Transport.Sending;

public sealed class SendQueueTests
{
    private static readonly SendLimits Limits =
        new() { MaxBulkBytes = 10_000, MaxWaitingBytes = 5_000, MaxUrgent = 3, MaxWaitingUrgent = 2 };

    private readonly SendQueue _queue = new(Limits);

    [Fact]
    public void Votes_are_sent_before_other_urgent_messages()
    {
        _queue.Add(Heartbeat(1), isConnected: true);
        _queue.Add(Vote(7), isConnected: true);

        Assert.Equal(MessageKind.VoteRequest, GetKind(_queue.TakeUrgent()));
        Assert.Equal(MessageKind.HeartbeatRequest, GetKind(_queue.TakeUrgent()));
        Assert.Null(_queue.TakeUrgent());
    }

    [Fact]
    public void A_vote_is_dropped_only_when_a_newer_vote_replaces_it()
    {
        for (var term = 1; term <= 5000; term++)
        {
            _queue.Add(Vote(term), isConnected: term % 2 == 0);
            _queue.Add(Heartbeat(term), isConnected: true);
        }

        Assert.Equal(5000, ((VoteRequest)Decoded(_queue.TakeUrgent()!)).Term);
    }

    [Fact]
    public void The_oldest_heartbeats_are_dropped_when_the_queue_is_full()
    {
        for (var round = 1; round <= 5; round++)
        {
            Assert.True(_queue.Add(Heartbeat(round), isConnected: true));
        }

        Assert.Equal([3L, 4, 5], Enumerable.Range(0, 3).Select(_ => ((HeartbeatRequest)Decoded(_queue.TakeUrgent()!)).Round));
        Assert.Equal(0, _queue.Bytes);
    }

    [Fact]
    public void While_disconnected_only_the_latest_heartbeats_are_queued()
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
    public void B21_queued_entries_are_dropped_on_overflow_and_the_loss_is_reported()
    {
        Assert.True(_queue.Add(Append(4000), isConnected: true));
        Assert.True(_queue.Add(Append(4000), isConnected: true));
        Assert.False(_queue.Add(Append(4000), isConnected: true));

        Assert.InRange(_queue.Bytes, 4000, 4200);
        Assert.NotNull(_queue.TakeBulk());
        Assert.Null(_queue.TakeBulk());
    }

    [Fact]
    public void A_single_message_larger_than_the_limit_can_be_queued()
    {
        Assert.True(_queue.Add(Append(100_000), isConnected: true));

        Assert.NotNull(_queue.TakeBulk());
    }

    [Fact]
    public void J16_while_disconnected_only_the_latest_append_is_queued()
    {
        Assert.True(_queue.Add(Append(100, index: 1), isConnected: false));
        Assert.False(_queue.Add(Append(100, index: 2), isConnected: false));

        Assert.Equal(2, ((AppendRequest)Decoded(_queue.TakeBulk()!)).LastIndex);
        Assert.Null(_queue.TakeBulk());
    }

    [Fact]
    public void B21_while_disconnected_large_messages_are_not_queued()
    {
        Assert.False(_queue.Add(Append(6000), isConnected: false));

        Assert.True(_queue.IsEmpty);
        Assert.Equal(0, _queue.Bytes);
    }

    [Fact]
    public void A_message_can_be_read_in_chunks_of_any_size()
    {
        var message = SampleMessages.OfEachKind.OfType<AppendRequest>().Single();
        for (var chunkBytes = 1; chunkBytes < MessageCodec.Encode(message).Length; chunkBytes++)
        {
            var outgoing = MessageCodec.Encode(message);
            var bytes = new List<byte>();
            while (outgoing.Length > 0)
            {
                var chunk = new byte[Math.Min(chunkBytes, outgoing.Length)];
                outgoing.Take(chunk);
                bytes.AddRange(chunk);
            }

            Assert.Equal(message, MessageCodec.Decode(bytes.ToArray()));
        }
    }

    private static OutgoingMessage Vote(long term) =>
        MessageCodec.Encode(new VoteRequest(1, 2, term, LogPosition.Origin, IsTransfer: false));

    private static OutgoingMessage Heartbeat(long round) => MessageCodec.Encode(new HeartbeatRequest(1, 2, 1, 0, round));

    private static OutgoingMessage Append(int bytes, long index = 1) => MessageCodec.Encode(SampleMessages.Append(1, 2, bytes, index));

    private static MessageKind? GetKind(OutgoingMessage? message) => (MessageKind?)message?.Kind;

    private static RaftMessage Decoded(OutgoingMessage message) => MessageCodec.Decode(SampleMessages.ToBytes(message));
}

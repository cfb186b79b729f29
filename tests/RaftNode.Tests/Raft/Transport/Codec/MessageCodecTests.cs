using System.Runtime.InteropServices;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Sending;
using RaftNode.Tests.Raft.Transport.Framing;

namespace RaftNode.Tests.Raft.Transport.Codec;

public sealed class MessageCodecTests
{
    public static TheoryData<string> Kinds { get; } = [.. SampleMessages.OfEachKind.Select(message => message.GetType().Name)];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Every_message_round_trips(string kind)
    {
        var message = SampleMessages.OfEachKind.Single(message => message.GetType().Name == kind);

        Assert.Equal(message, MessageCodec.Decode(SampleMessages.ToBytes(MessageCodec.Encode(message))));
    }

    [Fact]
    public void Every_message_type_has_a_sample_and_a_wire_kind()
    {
        var messages = typeof(RaftMessage).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(RaftMessage)));

        Assert.Equal(
            messages.Select(type => type.Name).Order(), SampleMessages.OfEachKind.Select(message => message.GetType().Name).Order());
        Assert.Equal(SampleMessages.OfEachKind.Count, Enum.GetValues<MessageKind>().Length);
    }

    [Fact]
    public void The_message_format_is_stable()
    {
        var bytes = SampleMessages.OfEachKind.Select(message => Convert.ToHexString(SampleMessages.ToBytes(MessageCodec.Encode(message))));

        const string Head = "010000000000000002000000000000000300000000000000";
        Assert.Equal(
        [
            $"01{Head}02000000000000000A00000000000000",
            $"02{Head}01",
            $"03{Head}02000000000000000A0000000000000001",
            $"04{Head}00",
            $"05{Head}",
            $"06{Head}02000000000000000A000000000000000900000000000000"
                + "030000000200000000000000010300000003000000000000000200000000030000000000000001"
                + "0100000061626364",
            $"07{Head}000A000000000000000100000000000000080000000000000001",
            $"08{Head}09000000000000004D000000000000000B00000000000000",
            $"09{Head}4D00000000000000",
            $"0A{Head}02000000000000000A000000000000006400000000000000E8030000000000006E000000"
                + "01030001000000000000000109003132372E302E302E31591B09003132372E302E302E317117020000000000000001"
                + "09003132372E302E302E315A1B09003132372E302E302E317217030000000000000001"
                + "09003132372E302E302E315B1B09003132372E302E302E317317000070617274",
            $"0B{Head}02000000000000000A00000000000000016800000000000000",
            $"0C{Head}0500000000000000",
            $"0D{Head}0500000000000000010C00000000000000",
        ],
            bytes);
    }

    [Fact]
    public void Encoding_and_decoding_do_not_copy_payloads()
    {
        var request = SampleMessages.Append(1, 2, payloadBytes: 1_000_000);

        var outgoing = MessageCodec.Encode(request);
        Assert.True(MemoryMarshal.TryGetArray(request.Entries[0].Payload, out var original));
        original[^1] = 7;

        // The payload was modified after encoding, so the change is visible only if the encoder didn't copy it.
        var arrived = SampleMessages.ToBytes(outgoing);
        Assert.Equal(7, arrived[^1]);
        var decoded = (AppendRequest)MessageCodec.Decode(arrived);
        Assert.True(MemoryMarshal.TryGetArray(decoded.Entries[0].Payload, out var received));
        Assert.Same(arrived, received.Array);
    }

    [Fact]
    public void Election_messages_have_the_highest_priority_and_bulk_data_the_lowest()
    {
        var priorities = SampleMessages.OfEachKind.ToLookup(
            message => MessageCodec.Encode(message).MessagePriority, message => message.GetType().Name);

        Assert.Equal(["PreVoteRequest", "PreVoteReply", "VoteRequest", "VoteReply", "TransferRequest"], priorities[MessagePriority.Vote]);
        Assert.Equal(["AppendRequest", "SnapshotRequest"], priorities[MessagePriority.Bulk]);
        Assert.Equal(6, priorities[MessagePriority.Urgent].Count());
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void F10_a_truncated_or_overlong_message_is_rejected(string kind)
    {
        var bytes = SampleMessages.ToBytes(
            MessageCodec.Encode(SampleMessages.OfEachKind.Single(message => message.GetType().Name == kind)));
        for (var length = 0; length < bytes.Length; length++)
        {
            // Snapshot data extends to the end of the message, so truncating it just produces a valid, shorter chunk.
            if (kind != nameof(SnapshotRequest) || length < bytes.Length - 4)
            {
                Assert.Throws<PeerProtocolException>(() => MessageCodec.Decode(bytes.AsMemory(0, length)));
            }
        }

        if (kind != nameof(SnapshotRequest))
        {
            Assert.Throws<PeerProtocolException>(() => MessageCodec.Decode((byte[])[.. bytes, 0]));
        }
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Duration", "Long")]
    public void J21_F10_corrupt_input_either_decodes_or_throws_PeerProtocolException(string kind)
    {
        var bytes = SampleMessages.ToBytes(
            MessageCodec.Encode(SampleMessages.OfEachKind.Single(message => message.GetType().Name == kind)));
        for (var bit = 0; bit < bytes.Length * 8; bit++)
        {
            var flipped = bytes.ToArray();
            flipped[bit / 8] ^= (byte)(1 << (bit % 8));
            Decode(flipped);
        }

        for (var seed = 0; seed < 2000; seed++)
        {
            var random = new Random(seed);
            var damaged = bytes.ToArray();
            for (var i = random.Next(1, 6); i > 0; i--)
            {
                damaged[random.Next(damaged.Length)] = random.Next(3) == 0 ? byte.MaxValue : (byte)random.Next(256);
            }

            Decode(damaged);
            Decode([bytes[0], .. FrameStreams.Random(random, random.Next(200))]);
        }
    }

    [Fact]
    public void F10_an_impossible_entry_count_is_rejected_before_allocation()
    {
        var bytes = SampleMessages.ToBytes(MessageCodec.Encode(SampleMessages.OfEachKind.OfType<AppendRequest>().Single()));
        bytes.AsSpan(49, sizeof(int)).Fill(0x7F);
        var start = GC.GetAllocatedBytesForCurrentThread();

        Assert.Throws<PeerProtocolException>(() => MessageCodec.Decode(bytes));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - start, 0, 100_000);
    }

    [Fact]
    public void A_log_index_that_overflows_is_rejected()
    {
        var request = new AppendRequest(
            1, 2, 3, new LogPosition(1, long.MaxValue), 0, [new LogEntry(new LogPosition(1, long.MinValue), EntryKind.Data, default)]);

        Assert.Throws<PeerProtocolException>(() => MessageCodec.Decode(SampleMessages.ToBytes(MessageCodec.Encode(request))));
    }

    /// <summary>A membership entry takes effect as soon as it is appended to the log, so it must be validated during decoding.</summary>
    [Fact]
    public void F10_an_entry_with_a_corrupt_membership_is_rejected()
    {
        var members = new LogEntry(new LogPosition(1, 1), EntryKind.Members, MemberSetCodec.Encode(SampleMessages.Members(1, 2)));
        var request = new AppendRequest(1, 2, 3, LogPosition.Origin, 0, [members]);
        Assert.Equal(request, MessageCodec.Decode(SampleMessages.ToBytes(MessageCodec.Encode(request))));

        var damaged = request with { Entries = [members with { Payload = members.Payload[..^1] }] };
        Assert.Throws<PeerProtocolException>(() => MessageCodec.Decode(SampleMessages.ToBytes(MessageCodec.Encode(damaged))));
    }

    [Fact]
    public void Encoding_rejects_non_consecutive_entries()
    {
        var entry = new LogEntry(new LogPosition(1, 5), EntryKind.Data, default);

        Assert.Throws<ArgumentException>(() => MessageCodec.Encode(new AppendRequest(1, 2, 3, new LogPosition(1, 5), 0, [entry])));
        Assert.Throws<ArgumentException>(() => MessageCodec.Encode(new AppendRequest(1, 2, 3, new LogPosition(1, 4), 0, [entry, entry])));
    }

    private static void Decode(byte[] bytes)
    {
        try
        {
            var message = MessageCodec.Decode(bytes);
            Assert.NotEqual(0UL, message.From);
            Assert.NotEqual(0UL, message.To);
            Assert.InRange(message.Term, 0, long.MaxValue);
        }
        catch (PeerProtocolException)
        {
            // This is the only exception type that invalid input may cause.
        }
    }
}

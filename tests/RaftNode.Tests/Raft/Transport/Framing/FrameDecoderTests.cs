using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Framing;

namespace RaftNode.Tests.Raft.Transport.Framing;

public sealed class FrameDecoderTests
{
    private const int MaxMessageBytes = 1024 * 1024;

    private readonly RecordedFrames _decoder = new(MaxMessageBytes);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(11)]
    [InlineData(13)]
    [InlineData(100_000)]
    public void A_stream_decodes_the_same_however_it_is_split(int chunkBytes)
    {
        var random = new Random(1);
        var small = FrameStreams.Random(random, 50);
        var large = FrameStreams.Random(random, FrameHeader.MaxPayloadBytes + 5);
        byte[] stream =
        [
            .. FrameStreams.Frame(FrameKind.Message, small),
            .. FrameStreams.Frame(FrameKind.Ping),
            .. FrameStreams.Announcement((uint)large.Length),
            .. FrameStreams.Frame(FrameKind.Part, large.AsSpan(0, FrameHeader.MaxPayloadBytes)),
            .. FrameStreams.Frame(FrameKind.Message, small),
            .. FrameStreams.Frame(FrameKind.Part, large.AsSpan(FrameHeader.MaxPayloadBytes)),
        ];

        foreach (var chunk in stream.Chunk(chunkBytes))
        {
            _decoder.Feed(chunk);
        }

        Assert.Equal([small, small, large], _decoder.Messages);
        Assert.Equal(FrameKind.Ping, Assert.Single(_decoder.Controls).Kind);
    }

    [Fact]
    public void Frame_kinds_and_the_frame_format_are_stable()
    {
        Assert.Equal(
            ["Hello=1", "Challenge=2", "Proof=3", "Welcome=4", "Refusal=5", "Ping=6", "Message=7", "PartsBegin=8", "Part=9"],
            Enum.GetValues<FrameKind>().Select(kind => $"{kind}={(byte)kind}"));
        Assert.Equal("030000000700EA8148C0B4C9616263", Convert.ToHexString(FrameStreams.Frame(FrameKind.Message, "abc"u8)));
    }

    [Fact]
    public void F10_every_flipped_bit_is_detected()
    {
        var stream = FrameStreams.Frame(FrameKind.Message, "a message that is told twice"u8);
        for (var bit = 0; bit < stream.Length * 8; bit++)
        {
            var flipped = stream.ToArray();
            flipped[bit / 8] ^= (byte)(1 << (bit % 8));
            var decoder = new RecordedFrames(MaxMessageBytes);

            Assert.Throws<PeerProtocolException>(() => decoder.Feed(flipped));
            Assert.Empty(decoder.Messages);
        }
    }

    [Fact]
    public void F10_a_corrupt_length_is_detected_from_the_header_alone()
    {
        var stream = FrameStreams.Frame(FrameKind.Message, "abc"u8);
        stream[1] = 0x80;

        Assert.Throws<PeerProtocolException>(() => _decoder.Feed(stream.AsSpan(0, FrameHeader.Bytes)));
    }

    [Fact]
    public void F10_an_oversized_message_is_rejected_when_its_length_is_announced()
    {
        _decoder.Feed(FrameStreams.Announcement(MaxMessageBytes));
        Assert.Throws<PeerProtocolException>(() =>
            new RecordedFrames(MaxMessageBytes).Feed(FrameStreams.Announcement(MaxMessageBytes + 1)));
        Assert.Throws<PeerProtocolException>(() => new RecordedFrames(MaxMessageBytes).Feed(FrameStreams.Announcement(uint.MaxValue)));
        Assert.Throws<PeerProtocolException>(() => new RecordedFrames(MaxMessageBytes).Feed(FrameStreams.Announcement(0)));
    }

    [Fact]
    public void F10_allocation_depends_on_the_received_bytes_and_not_the_announced_length()
    {
        var decoder = new RecordedFrames(int.MaxValue);
        var part = FrameStreams.Frame(FrameKind.Part, new byte[1000]);
        var start = GC.GetAllocatedBytesForCurrentThread();

        decoder.Feed(FrameStreams.Announcement(int.MaxValue));
        decoder.Feed(part);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - start, 0, 512 * 1024);
    }

    [Fact]
    public void The_message_buffer_never_exceeds_the_announced_length_or_twice_the_received_bytes()
    {
        const int Length = 1_000_000;
        var bytes = new GrowingBuffer(Length);
        while (bytes.Remaining > 0)
        {
            bytes.Add(new byte[Math.Min(bytes.Remaining, 50_000)]);
            Assert.InRange(bytes.Capacity, bytes.Count, Math.Min(Length, Math.Max(FrameHeader.MaxPayloadBytes, bytes.Count * 2)));
        }

        Assert.Equal(Length, bytes.Memory.Length);
    }

    [Fact]
    public void F10_invalid_frames_are_rejected()
    {
        AssertRejected(FrameStreams.Frame(FrameKind.Part, 1));
        AssertRejected(FrameStreams.Frame(FrameKind.Message));
        AssertRejected(FrameStreams.Frame((FrameKind)0));
        AssertRejected(FrameStreams.Frame((FrameKind)10));
        AssertRejected(FrameStreams.Frame(FrameKind.PartsBegin, 1, 2, 3));
        AssertRejected([.. FrameStreams.Announcement(10), .. FrameStreams.Announcement(10)]);
        AssertRejected([.. FrameStreams.Announcement(2), .. FrameStreams.Frame(FrameKind.Part, 1, 2, 3)]);
        AssertRejected([.. FrameStreams.Announcement(2), .. FrameStreams.Frame(FrameKind.Part)]);
        AssertRejected(
            [.. FrameStreams.Announcement(1), .. FrameStreams.Frame(FrameKind.Part, 1), .. FrameStreams.Frame(FrameKind.Part, 1)]);
        AssertRejected(FrameStreams.Frame(FrameKind.Ping, new byte[FrameDecoder.MaxControlBytes + 1]));
    }

    [Fact]
    public void F10_messages_are_rejected_before_authentication()
    {
        AssertRejected(FrameStreams.Frame(FrameKind.Message, 1), allowsMessages: false);
        AssertRejected(FrameStreams.Announcement(10), allowsMessages: false);
    }

    [Fact]
    public void F10_random_input_throws_only_PeerProtocolException()
    {
        for (var seed = 0; seed < 3000; seed++)
        {
            var random = new Random(seed);
            byte[] stream =
            [
                .. FrameStreams.Frame(FrameKind.Message, FrameStreams.Random(random, random.Next(1, 300))),
                .. FrameStreams.Announcement((uint)random.Next(1, 2000)),
                .. FrameStreams.Frame(FrameKind.Part, FrameStreams.Random(random, random.Next(1, 1000))),
            ];
            FrameStreams.Random(random, random.Next(1, 40)).CopyTo(stream, random.Next(stream.Length - 40));
            FeedToTheEnd(random.Next(2) == 0 ? stream : FrameStreams.Random(random, 500), random);
        }
    }

    private static void FeedToTheEnd(byte[] stream, Random random)
    {
        var decoder = new RecordedFrames(MaxMessageBytes);
        try
        {
            foreach (var chunk in stream.Chunk(random.Next(1, 200)))
            {
                decoder.Feed(chunk);
            }
        }
        catch (PeerProtocolException)
        {
            // This is the only exception type that invalid input may cause.
        }
    }

    private static void AssertRejected(byte[] stream, bool allowsMessages = true)
    {
        var decoder = new RecordedFrames(MaxMessageBytes, allowsMessages);
        Assert.Throws<PeerProtocolException>(() => decoder.Feed(stream));
    }
}

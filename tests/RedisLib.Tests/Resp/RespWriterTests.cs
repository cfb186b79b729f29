using System.Runtime.InteropServices;
using System.Text;
using RedisLib.Resp;

namespace RedisLib.Tests.Resp;

public sealed class RespWriterTests
{
    public static TheoryData<string> Samples => [.. RespSamples.Canonical.Keys];

    [Theory]
    [MemberData(nameof(Samples))]
    public void Every_value_is_written_in_its_canonical_encoding(string text)
    {
        var writer = new RespWriter();

        writer.Write(RespSamples.Canonical[text]);

        Assert.Equal(text, Written(writer));
    }

    [Theory]
    [InlineData(2 << 20, 100_000, true)]
    [InlineData(2 << 20, 10_000, false)]
    [InlineData(2 << 20, 4 << 20, false)]
    [InlineData(9 << 20, 100_000, false)]
    public void A_large_reply_reuses_the_previous_buffer_if_its_size_is_suitable(int firstBytes, int nextBytes, bool isReused)
    {
        var writer = new RespWriter();
        writer.WriteBulkString(new byte[firstBytes]);
        var first = writer.Written;
        writer.Clear();

        writer.WriteOk();
        writer.WriteRaw(new byte[nextBytes]);

        Assert.Equal(isReused, first.Span.Overlaps(writer.Written.Span));
        Assert.Equal("+OK\r\n"u8, writer.Written.Span.TrimEnd((byte)0));
    }

    [Fact]
    public void RESP3_types_are_written_as_their_RESP2_equivalents()
    {
        var writer = new RespWriter(RespVersion.Resp2);

        writer.WriteNull();
        writer.WriteNullArray();
        writer.WriteBoolean(true);
        writer.WriteDouble(1.5);
        writer.WriteBigNumber("123"u8);
        writer.WriteBulkError("ERR long"u8);
        writer.WriteVerbatimString("txt:text"u8);
        writer.WriteMapHeader(1);
        writer.WriteSetHeader(1);
        writer.WritePushHeader(3);

        Assert.Equal("$-1\r\n*-1\r\n:1\r\n$3\r\n1.5\r\n$3\r\n123\r\n-ERR long\r\n$4\r\ntext\r\n*2\r\n*1\r\n*3\r\n", Written(writer));
        Assert.Throws<InvalidOperationException>(() => writer.WriteAttributeHeader(1));
    }

    [Fact]
    public void Line_breaks_in_an_error_are_replaced_with_spaces()
    {
        var writer = new RespWriter();

        writer.WriteError("ERR two\r\nlines"u8);

        Assert.Equal("-ERR two  lines\r\n", Written(writer));
    }

    [Fact]
    public void The_buffer_grows_and_is_reused()
    {
        var writer = new RespWriter();
        var large = new string('x', 3_000_000);

        writer.WriteBulkString(large);
        Assert.Equal($"$3000000\r\n{large}\r\n", Written(writer));
        writer.Clear();
        writer.WriteBulkString("é"u8);

        Assert.Equal("$2\r\né\r\n", Written(writer));
    }

    [Fact]
    public void An_item_too_large_for_any_buffer_is_skipped_and_marks_the_writer_as_overflowed()
    {
        // Only the first byte of this span is valid memory. The writer checks the length and doesn't read the contents.
        byte first = 0;
        var longest = MemoryMarshal.CreateReadOnlySpan(ref first, Array.MaxLength);
        var writer = new RespWriter();
        writer.WriteBulkString(longest);
        Assert.True(writer.IsOverflowed);
        writer.WriteRaw(longest);
        writer.WriteSimpleString(longest);
        writer.WriteError(longest);

        writer.Clear();
        writer.WriteOk();
        Assert.False(writer.IsOverflowed);
        Assert.Equal("+OK\r\n", Written(writer));
    }

    private static string Written(RespWriter writer) => Encoding.UTF8.GetString(writer.Written.Span);
}

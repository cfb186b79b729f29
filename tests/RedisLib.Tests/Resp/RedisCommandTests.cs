using System.Buffers;
using System.Text;

namespace RedisLib.Tests.Resp;

public sealed class RedisCommandTests
{
    [Fact]
    public void A_command_is_an_array_of_bulk_strings()
    {
        var command = RedisCommand.Create("set", "ключ", new byte[] { 0, 255 }, 42, -1L, 2.5, double.PositiveInfinity);

        Assert.Equal("SET", command.Name);
        Assert.Equal(6, command.ArgumentCount);
        Assert.Equal(
            "*7\r\n$3\r\nSET\r\n$8\r\nключ\r\n$2\r\n\0ÿ\r\n$2\r\n42\r\n$2\r\n-1\r\n$3\r\n2.5\r\n$3\r\ninf\r\n".Replace(
                "ÿ", "?", StringComparison.Ordinal),
            Encoding.UTF8.GetString(command.Wire).Replace("\uFFFD", "?", StringComparison.Ordinal));
    }

    [Fact]
    public void Arguments_can_be_read_back()
    {
        var command = RedisCommand.Create("MSET", "first", "", new string('x', 1000), 12345678901L);

        Assert.Equal("first"u8, command.Argument(0));
        Assert.True(command.Argument(1).IsEmpty);
        Assert.Equal(1000, command.Argument(2).Length);
        Assert.Equal("12345678901"u8, command.Argument(3));
        Assert.Throws<ArgumentOutOfRangeException>(() => command.Argument(4).Length);
        Assert.Throws<ArgumentOutOfRangeException>(() => command.Argument(-1).Length);
    }

    [Fact]
    public void A_multi_segment_sequence_is_one_argument()
    {
        var first = new Segment("ab"u8.ToArray(), 0);
        var last = new Segment("cde"u8.ToArray(), 2);
        first.Link(last);

        Assert.Equal("bcd"u8, RedisCommand.Create("ECHO", new ReadOnlySequence<byte>(first, 1, last, 2)).Argument(0));
        Assert.Equal("ab"u8, RedisCommand.Create("ECHO", new ReadOnlySequence<byte>(first.Memory)).Argument(0));
    }

    [Theory]
    [InlineData("")]
    [InlineData("CLUSTER INFO")]
    [InlineData("GET\r\n")]
    [InlineData("ÉCHO")]
    public void A_command_name_must_be_a_single_ASCII_word(string name) =>
        Assert.ThrowsAny<ArgumentException>(() => RedisCommand.Create(name));

    [Fact]
    public void ToString_does_not_include_arguments() =>
        Assert.DoesNotContain("secret", RedisCommand.Create("AUTH", "secret").ToString(), StringComparison.Ordinal);

    private sealed class Segment : ReadOnlySequenceSegment<byte>
    {
        public Segment(byte[] bytes, long start)
        {
            Memory = bytes;
            RunningIndex = start;
        }

        public void Link(Segment next) => Next = next;
    }
}

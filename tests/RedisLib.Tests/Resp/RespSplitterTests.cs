using System.Text;
using RedisLib.Resp;

namespace RedisLib.Tests.Resp;

public sealed class RespSplitterTests
{
    /// <summary>All samples except streamed values, which have no length prefix.</summary>
    private static readonly string[] Values =
        [.. RespSamples.All.Select(sample => sample.Key).Where(text => !text.Contains('?', StringComparison.Ordinal))];

    [Fact]
    public void Value_boundaries_are_found_for_any_chunk_size()
    {
        var bytes = RespSamples.Bytes(string.Concat(Values));
        for (var size = 1; size <= bytes.Length; size++)
        {
            var splitter = new RespSplitter();
            var (found, value) = (new List<string>(), new List<byte>());
            foreach (var chunk in bytes.Chunk(size))
            {
                ReadOnlySpan<byte> unread = chunk;
                while (!unread.IsEmpty)
                {
                    var before = unread;
                    var isEnded = splitter.TryEnd(ref unread);
                    value.AddRange(before[..^unread.Length]);
                    if (isEnded)
                    {
                        found.Add(Encoding.UTF8.GetString([.. value]));
                        value.Clear();
                    }
                }
            }

            Assert.Equal(Values, found);
            Assert.Empty(value);
        }
    }

    [Theory]
    [InlineData("?\r\n")]
    [InlineData("\r\n")]
    [InlineData("+no carriage return\n")]
    [InlineData("$-2\r\n")]
    [InlineData("$a\r\n")]
    [InlineData("*99999999999\r\n")]
    [InlineData("*?\r\n")]
    public void A_malformed_value_is_rejected(string text) => Assert.Throws<RespProtocolException>(() =>
    {
        ReadOnlySpan<byte> unread = Encoding.UTF8.GetBytes(text);
        new RespSplitter().TryEnd(ref unread);
    });

    [Fact]
    public void An_overlong_line_is_rejected() => Assert.Throws<RespProtocolException>(() =>
    {
        var splitter = new RespSplitter();
        for (var i = 0; i < 100; i++)
        {
            ReadOnlySpan<byte> unread = new byte[1000];
            splitter.TryEnd(ref unread);
        }
    });
}

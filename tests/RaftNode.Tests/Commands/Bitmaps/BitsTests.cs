using RaftNode.Commands.Bitmaps;

namespace RaftNode.Tests.Commands.Bitmaps;

public sealed class BitsTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Count_and_IndexOf_match_a_bit_by_bit_scan(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < 2000; round++)
        {
            var text = RandomText(random, random.Next(1, 1500));
            var first = random.Next(text.Length * 8);
            var range = new BitRange(first, random.Next(first, text.Length * 8));
            var bits = Enumerable.Range((int)range.First, (int)(range.Last - range.First) + 1).Where(position => IsSet(text, position))
                .ToList();

            Assert.Equal(bits.Count, Bits.Count(text, range));
            Assert.Equal(bits.Count == 0 ? -1 : bits[0], Bits.IndexOf(text, isSet: true, range));
        }
    }

    [Fact]
    public void An_empty_range_has_no_set_bits()
    {
        var none = new BitRange(0, -1);

        Assert.Equal(0, Bits.Count([255], none));
        Assert.Equal(-1, Bits.IndexOf([255], isSet: true, none));
    }

    /// <summary>Returns long runs of identical bytes, separated by random bytes.</summary>
    private static byte[] RandomText(Random random, int length)
    {
        var text = new byte[length];
        Array.Fill(text, random.Next(2) == 0 ? byte.MinValue : byte.MaxValue);
        for (var i = random.Next(40); i < length; i += 1 + random.Next(200))
        {
            text[i] = (byte)random.Next(256);
        }

        return text;
    }

    private static bool IsSet(byte[] text, int position) => (text[position / 8] & (128 >> (position % 8))) != 0;
}

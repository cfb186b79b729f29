using System.Globalization;
using System.Text;
using RaftNode.Store.Packed;

namespace RaftNode.Tests.Store.Packed;

public sealed class ListpackTests : IDisposable
{
    private Listpack _listpack = Listpack.Create();

    public void Dispose() => Listpack.Free(_listpack.Block);

    [Fact]
    public void A_listpack_matches_a_List_under_random_operations()
    {
        var random = new Random(3);
        var model = new List<string>();
        for (var i = 0; i < 20_000; i++)
        {
            var position = random.Next(model.Count + 1);
            var offset = position == model.Count ? _listpack.End : _listpack.Seek(position);
            var value = RandomValue(random);
            switch (random.Next(model.Count > 60 ? 5 : 3))
            {
                case 0 or 1:
                    _listpack = _listpack.Insert(offset, Encoding.Latin1.GetBytes(value));
                    model.Insert(position, value);
                    break;
                case 2 when position < model.Count:
                    _listpack = _listpack.Replace(offset, Encoding.Latin1.GetBytes(value));
                    model[position] = value;
                    break;
                case > 2:
                    var count = Math.Min(random.Next(4), model.Count - position);
                    _listpack = _listpack.Remove(offset, count);
                    model.RemoveRange(position, count);
                    break;
            }

            Assert.Equal(model.Count, _listpack.Count);
            if (i % 100 == 0)
            {
                Assert.Equal(model, Forwards());
                Assert.Equal(Enumerable.Reverse(model), Backwards());
                Assert.True(Listpack.IsValid(_listpack.Bytes));
            }
        }
    }

    // The expected bytes come from DUMP on redis-server 7.0.15.
    [Theory]
    [InlineData("0", "00 01")]
    [InlineData("127", "7f 01")]
    [InlineData("128", "c0 80 02")]
    [InlineData("-1", "df ff 02")]
    [InlineData("-4096", "d0 00 02")]
    [InlineData("4095", "cf ff 02")]
    [InlineData("4096", "f1 00 10 03")]
    [InlineData("-32768", "f1 00 80 03")]
    [InlineData("32768", "f2 00 80 00 04")]
    [InlineData("-8388608", "f2 00 00 80 04")]
    [InlineData("8388608", "f3 00 00 80 00 05")]
    [InlineData("-9223372036854775808", "f4 00 00 00 00 00 00 00 80 09")]
    [InlineData("", "80 01")]
    [InlineData("a", "81 61 02")]
    [InlineData("01", "82 30 31 03")]
    [InlineData("-0", "82 2d 30 03")]
    public void Values_are_encoded_exactly_as_in_Redis(string value, string bytes)
    {
        _listpack = _listpack.Append(Encoding.Latin1.GetBytes(value));

        Assert.Equal(bytes.Replace(" ", "", StringComparison.Ordinal), Convert.ToHexStringLower(_listpack.Bytes[6..^1]));
    }

    [Theory]
    [InlineData(63)]
    [InlineData(64)]
    [InlineData(126)]
    [InlineData(127)]
    [InlineData(4_095)]
    [InlineData(4_096)]
    [InlineData(16_380)]
    [InlineData(16_384)]
    [InlineData(2_097_149)]
    [InlineData(2_097_152)]
    public void Values_at_encoding_boundaries_can_be_traversed_in_both_directions(int length)
    {
        var value = new string('x', length);
        foreach (var next in new[] { "first", value, "last" })
        {
            _listpack = _listpack.Append(Encoding.Latin1.GetBytes(next));
        }

        Assert.Equal(["first", value, "last"], Forwards());
        Assert.Equal(["last", value, "first"], Backwards());
        Assert.True(Listpack.IsValid(_listpack.Bytes));
    }

    [Fact]
    public void Count_is_correct_beyond_the_limit_of_the_header_field()
    {
        const int Many = 70_000;
        for (var i = 0; i < Many; i++)
        {
            _listpack = _listpack.Append("7"u8);
        }

        Assert.Equal(Many, _listpack.Count);
        Assert.True(Listpack.IsValid(_listpack.Bytes));
    }

    [Fact]
    public void Find_can_skip_every_other_entry()
    {
        foreach (var value in new[] { "value", "1", "field", "value", "12", "2" })
        {
            _listpack = _listpack.Append(Encoding.Latin1.GetBytes(value));
        }

        Assert.Equal(_listpack.Seek(4), _listpack.Find("12"u8, step: 2));
        Assert.Equal(-1, _listpack.Find("1"u8, step: 2));
        Assert.Equal(_listpack.Seek(1), _listpack.Find("1"u8));
        Assert.Equal(-1, _listpack.Find("01"u8));
    }

    [Fact]
    public void A_corrupt_listpack_is_either_rejected_or_safe_to_traverse()
    {
        foreach (var value in new[] { "one", "2", "three", "-70000", new string('x', 200) })
        {
            _listpack = _listpack.Append(Encoding.Latin1.GetBytes(value));
        }

        var whole = _listpack.Bytes.ToArray();
        for (var length = 0; length < whole.Length; length++)
        {
            Assert.False(Listpack.IsValid(whole.AsSpan(0, length)), $"A listpack truncated to {length} bytes was accepted.");
        }

        // After any single-byte change, a listpack that passes validation must be safe to traverse.
        for (var at = 0; at < whole.Length; at++)
        {
            for (var value = 0; value < 256; value++)
            {
                var changed = whole.ToArray();
                changed[at] = (byte)value;
                if (Listpack.IsValid(changed))
                {
                    var copy = Listpack.From(changed);
                    Assert.Equal(copy.Count, Walk(copy));
                    Listpack.Free(copy.Block);
                }
            }
        }
    }

    private static int Walk(Listpack listpack)
    {
        var count = 0;
        for (var offset = Listpack.First; offset < listpack.End; offset = listpack.Next(offset))
        {
            _ = Text(listpack, offset);
            count++;
        }

        return count;
    }

    private static string RandomValue(Random random) => random.Next(4) switch
    {
        0 => random.NextInt64(long.MinValue, long.MaxValue).ToString(CultureInfo.InvariantCulture),
        1 => (random.NextInt64(1L << random.Next(40)) - 5_000).ToString(CultureInfo.InvariantCulture),
        2 => new string((char)('a' + random.Next(26)), random.Next(80)),
        _ => new string((char)('a' + random.Next(26)), random.Next(5_000)),
    };

    private static string Text(Listpack listpack, int offset)
    {
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        return Encoding.Latin1.GetString(listpack[offset].Text(scratch));
    }

    private List<string> Forwards()
    {
        var values = new List<string>();
        for (var offset = Listpack.First; offset < _listpack.End; offset = _listpack.Next(offset))
        {
            values.Add(Text(_listpack, offset));
        }

        return values;
    }

    private List<string> Backwards()
    {
        var values = new List<string>();
        for (var offset = _listpack.Previous(_listpack.End); offset >= 0; offset = _listpack.Previous(offset))
        {
            values.Add(Text(_listpack, offset));
        }

        return values;
    }
}

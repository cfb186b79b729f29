using RaftNode.Store.Packed;
using RaftNode.Store.Streams;

namespace RaftNode.Tests.Store.Streams;

public sealed class StreamNodeValidatorTests
{
    [Theory]
    [InlineData("0201", 1L)]
    [InlineData("C00202", null)]
    [InlineData("F1020003", null)]
    public void Entry_flags_that_are_not_encoded_in_one_byte_are_rejected(string flags, long? expected)
    {
        // The master entry says: one entry, none deleted, one field named "a". Then come the flags, a zero ID delta,
        // the value "x" and an element count of 4.
        byte[] elements =
            [.. Convert.FromHexString("0101" + "0001" + "0101" + "816102" + "0001" + flags + "0001" + "0001" + "817802" + "0401" + "FF")];
        byte[] bytes = [(byte)(Listpack.HeaderBytes + elements.Length), 0, 0, 0, 10, 0, .. elements];
        Assert.True(Listpack.IsValid(bytes));
        var listpack = Listpack.From(bytes);
        var last = StreamId.Zero;

        Assert.Equal(expected, StreamNodeValidator.ValidateAndCount(new StreamId(1, 0), listpack, ref last));

        Listpack.Free(listpack.Block);
    }
}

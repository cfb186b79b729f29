namespace RaftNode.Tests.Commands.Bitmaps;

/// <summary>
/// Tests the BITOP operations added in Redis 8.2. The expected values are hard-coded because no reference server is available.
/// </summary>
public sealed class BitopTests
{
    private readonly CommandRunner _runner = new();

    [Theory]
    [InlineData("DIFF", 0b0000_1000)]
    [InlineData("DIFF1", 0b0110_0010)]
    [InlineData("ANDOR", 0b1000_0101)]
    [InlineData("ONE", 0b0110_1000)]
    public void Several_strings_are_combined(string operation, int expected)
    {
        Set("x", 0b1000_1101);
        Set("y", 0b1100_0111);
        Set("z", 0b0010_0111);

        Assert.Equal(1, _runner.Run($"BITOP {operation} d x y z").AsInt64());

        Assert.Equal([(byte)expected], _runner.Run("GET d").AsBytes());
    }

    [Theory]
    [InlineData("DIFF", "A\0")]
    [InlineData("DIFF1", "\0b")]
    [InlineData("ANDOR", "\0\0")]
    [InlineData("ONE", "Ab")]
    public void Shorter_strings_are_padded_with_zeros(string operation, string expected)
    {
        _runner.Run("SET x A");
        _runner.Run("SETRANGE y 1 b");

        _runner.Run($"BITOP {operation} d x y");

        Assert.Equal(expected, _runner.Run("GET d").AsString());
    }

    [Fact]
    public void Long_strings_are_combined_to_their_end()
    {
        _runner.Run("SETBIT x 99999 1");
        _runner.Run("SETBIT x 50000 1");
        _runner.Run("SETBIT y 50000 1");

        _runner.Run("BITOP ONE d x y");

        Assert.Equal(1, _runner.Run("BITCOUNT d").AsInt64());
        Assert.Equal(1, _runner.Run("GETBIT d 99999").AsInt64());
    }

    [Fact]
    public void DIFF1_requires_at_least_two_source_keys()
    {
        Assert.Equal("ERR BITOP DIFF1 must be called with at least two source keys.", _runner.Run("BITOP diff1 d x").AsString());
    }

    private void Set(string key, byte value) => _runner.Run("SET"u8.ToArray(), System.Text.Encoding.ASCII.GetBytes(key), [value]);
}

namespace RaftNode.Tests.Commands.Strings;

/// <summary>Tests the MSETEX command of Redis 8.4. The cases follow the Redis test suite.</summary>
public sealed class MsetexTests
{
    private readonly CommandRunner _runner = new();

    [Fact]
    public void MSETEX_sets_all_keys_with_the_same_TTL()
    {
        Assert.Equal(1, _runner.Run("MSETEX 2 a 1 b 2 EX 10").AsInt64());

        Assert.Equal(["1", "2"], _runner.Run("MGET a b").AsArray().Select(value => value.AsString()));
        Assert.Equal(10, _runner.Run("TTL a").AsInt64());
        Assert.Equal(10, _runner.Run("TTL b").AsInt64());
        Assert.Equal(1, _runner.Run("MSETEX 1 a 3 KEEPTTL").AsInt64());
        Assert.Equal(10, _runner.Run("TTL a").AsInt64());
        Assert.Equal(1, _runner.Run("MSETEX 1 a 3").AsInt64());
        Assert.Equal(-1, _runner.Run("TTL a").AsInt64());
    }

    [Fact]
    public void NX_and_XX_set_all_keys_or_none()
    {
        _runner.Run("SET a 1");

        Assert.Equal(0, _runner.Run("MSETEX 2 b 2 a 2 NX").AsInt64());
        Assert.Equal(0, _runner.Run("MSETEX 2 a 2 b 2 XX").AsInt64());
        Assert.Equal("1", _runner.Run("GET a").AsString());
        Assert.Equal(0, _runner.Run("EXISTS b").AsInt64());
    }

    [Theory]
    [InlineData("MSETEX x a 1", "ERR invalid numkeys value")]
    [InlineData("MSETEX 0 a 1", "ERR invalid numkeys value")]
    [InlineData("MSETEX 2147483648 a 1", "ERR invalid numkeys value")]
    [InlineData("MSETEX 2147483647 a 1", "ERR wrong number of key-value pairs")]
    [InlineData("MSETEX 2 a 1 b", "ERR wrong number of key-value pairs")]
    [InlineData("MSETEX 1 a 1 nosuch", "ERR syntax error")]
    [InlineData("MSETEX 1 a 1 GET", "ERR syntax error")]
    [InlineData("MSETEX 1 a 1 IFEQ 1", "ERR syntax error")]
    [InlineData("MSETEX 1 a 1 NX XX", "ERR syntax error")]
    [InlineData("MSETEX 1 a 1 EX 1 KEEPTTL", "ERR syntax error")]
    public void Invalid_arguments_are_rejected(string request, string error) => Assert.Equal(error, _runner.Run(request).AsString());
}

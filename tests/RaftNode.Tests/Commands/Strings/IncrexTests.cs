namespace RaftNode.Tests.Commands.Strings;

/// <summary>Tests the INCREX command of Redis 8.8. The cases follow the Redis test suite.</summary>
public sealed class IncrexTests
{
    private readonly CommandRunner _runner = new();

    [Theory]
    [InlineData("", "11 1")]
    [InlineData("BYINT -4", "6 -4")]
    [InlineData("BYINT 10 UBOUND 15", "10 0")]
    [InlineData("BYINT 10 UBOUND 15 SATURATE", "15 5")]
    [InlineData("LBOUND 5 SATURATE BYINT -10", "5 -5")]
    [InlineData("BYINT 5 UBOUND 3 SATURATE", "3 -7")]
    [InlineData("BYINT 9223372036854775807", "10 0")]
    [InlineData("BYINT 9223372036854775807 SATURATE", "9223372036854775807 9223372036854775797")]
    [InlineData("BYFLOAT 0.25", "10.25 0.25")]
    [InlineData("BYFLOAT 10 UBOUND 15.5", "10 0")]
    [InlineData("BYFLOAT 10 UBOUND 15.5 SATURATE", "15.5 5.5")]
    public void INCREX_returns_the_new_value_and_the_applied_increment(string words, string expected)
    {
        _runner.Run("SET k 10");

        Assert.Equal(expected, GetReply($"INCREX k {words}"));
        Assert.Equal(expected.Split(' ')[0], _runner.Run("GET k").AsString());
    }

    [Fact]
    public void A_rejected_increment_does_not_create_the_key()
    {
        Assert.Equal("0 0", GetReply("INCREX k BYINT 5 UBOUND 3 EX 10"));
        Assert.Equal(0, _runner.Run("EXISTS k").AsInt64());
    }

    [Fact]
    public void With_ENX_the_first_increment_sets_the_TTL_and_later_ones_keep_it()
    {
        Assert.Equal("1 1", GetReply("INCREX k UBOUND 2 EX 10 ENX"));
        _runner.State.Now += 4000;
        Assert.Equal("2 1", GetReply("INCREX k UBOUND 2 EX 10 ENX"));
        Assert.Equal("2 0", GetReply("INCREX k UBOUND 2 EX 10 ENX"));
        Assert.Equal(6000, _runner.Run("PTTL k").AsInt64());
        _runner.State.Now += 6000;
        Assert.Equal("1 1", GetReply("INCREX k UBOUND 2 EX 10 ENX"));
    }

    [Theory]
    [InlineData("", 5000)]
    [InlineData("PX 100", 100)]
    [InlineData("PERSIST", -1)]
    [InlineData("PXAT 1", -2)]
    [InlineData("PXAT 1 ENX", 5000)]
    public void The_TTL_is_kept_unless_an_option_changes_it(string words, long expected)
    {
        _runner.Run("SET k 1 PX 5000");

        Assert.Equal("2 1", GetReply($"INCREX k {words}"));

        Assert.Equal(expected, _runner.Run("PTTL k").AsInt64());
    }

    [Theory]
    [InlineData("BYINT 1 BYFLOAT 1", "ERR syntax error")]
    [InlineData("PERSIST ENX", "ERR syntax error")]
    [InlineData("EX 1 PX 1", "ERR syntax error")]
    [InlineData("SATURATE SATURATE", "ERR syntax error")]
    [InlineData("nosuch", "ERR syntax error")]
    [InlineData("UBOUND", "ERR syntax error")]
    [InlineData("ENX", "ERR ENX flag requires an expiration")]
    [InlineData("BYINT 1.5", "ERR Increment is not an integer or out of range")]
    [InlineData("BYFLOAT x", "ERR Increment is not a valid float")]
    [InlineData("BYFLOAT inf", "ERR BYFLOAT increment cannot be Infinity")]
    [InlineData("LBOUND 2 UBOUND 1", "ERR LBOUND can't be greater than UBOUND")]
    [InlineData("LBOUND 1.5", "ERR LBOUND is not an integer or out of range")]
    [InlineData("EX 0", "ERR invalid expire time in 'increx' command")]
    [InlineData("SATURATE UBOUND -9223372036854775808", "ERR applied increment would overflow")]
    public void Invalid_arguments_are_rejected(string words, string error)
    {
        _runner.Run("SET k 10");

        Assert.Equal(error, _runner.Run($"INCREX k {words}").AsString());
        Assert.Equal("10", _runner.Run("GET k").AsString());
    }

    [Fact]
    public void A_non_numeric_value_cannot_be_incremented()
    {
        _runner.Run("SET k text");
        _runner.Run("LPUSH l 1");

        Assert.Equal("ERR value is not an integer or out of range", _runner.Run("INCREX k").AsString());
        Assert.Equal("ERR value is not a valid float", _runner.Run("INCREX k BYFLOAT 1").AsString());
        Assert.StartsWith("WRONGTYPE", _runner.Run("INCREX l").AsString());
    }

    private string GetReply(string request) => string.Join(' ', _runner.Run(request).AsArray().Select(part => part.ToString()));
}

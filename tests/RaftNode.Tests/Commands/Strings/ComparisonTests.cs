namespace RaftNode.Tests.Commands.Strings;

/// <summary>Tests the compare-and-set and compare-and-delete commands of Redis 8.4. The cases follow the Redis test suite.</summary>
public sealed class ComparisonTests
{
    private readonly CommandRunner _runner = new();

    [Theory]
    [InlineData("Hello world", "b6acb9d84a38ff74")]
    [InlineData("v8lf0c11xh8ymlqztfd3eeq16kfn4sspw7fqmnuuq3k3t75em5wdizgcdw7uc26nnf961u2jkfzkjytls2kwlj7626sd", "00006c38adf31777")]
    public void DIGEST_matches_Redis(string value, string digest)
    {
        _runner.Run($"SET k \"{value}\"");

        Assert.Equal(digest, _runner.Run("DIGEST k").AsString());
        Assert.True(_runner.Run("DIGEST nothing").IsNull);
    }

    [Theory]
    [InlineData("IFEQ old", true)]
    [InlineData("IFEQ other", false)]
    [InlineData("IFNE old", false)]
    [InlineData("ifne other", true)]
    [InlineData("IFDEQ {digest}", true)]
    [InlineData("IFDEQ 0000000000000000", false)]
    [InlineData("IFDNE {digest}", false)]
    [InlineData("IFDNE 0000000000000000", true)]
    public void A_value_is_replaced_or_deleted_only_if_the_condition_is_met(string condition, bool isMet)
    {
        _runner.Run("SET k old");
        condition = condition.Replace("{digest}", _runner.Run("DIGEST k").AsString().ToUpperInvariant());

        Assert.Equal(isMet ? 1 : 0, _runner.Run($"DELEX k {condition}").AsInt64());
        Assert.Equal(isMet ? 0 : 1, _runner.Run("EXISTS k").AsInt64());
        _runner.Run("SET k old");
        Assert.Equal("old", _runner.Run($"SET k new {condition} GET").AsString());
        Assert.Equal(isMet ? "new" : "old", _runner.Run("GET k").AsString());
    }

    [Theory]
    [InlineData("IFEQ x", false)]
    [InlineData("IFDEQ x", false)]
    [InlineData("IFNE x", true)]
    [InlineData("IFDNE x", true)]
    public void A_missing_key_satisfies_only_the_not_equal_conditions_of_SET(string condition, bool isSet)
    {
        Assert.Equal(0, _runner.Run($"DELEX k {condition}").AsInt64());
        Assert.Equal(isSet, !_runner.Run($"SET k v {condition}").IsNull);
        Assert.Equal(isSet ? 1 : 0, _runner.Run("EXISTS k").AsInt64());
    }

    [Theory]
    [InlineData("SET k v IFEQ", "ERR syntax error")]
    [InlineData("SET k v IFEQ a NX", "ERR syntax error")]
    [InlineData("SET k v XX IFEQ a", "ERR syntax error")]
    [InlineData("SET k v IFEQ a IFNE b", "ERR syntax error")]
    [InlineData("SET k v IFDEQ 123", "ERR must be exactly 16 hexadecimal characters")]
    [InlineData("SET l v IFEQ a", "WRONGTYPE Operation against a key holding the wrong kind of value")]
    [InlineData("DELEX k IFEQ", "ERR wrong number of arguments for 'delex' command")]
    [InlineData("DELEX k nosuch v", "ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE")]
    [InlineData("DELEX k IFDNE 123", "ERR must be exactly 16 hexadecimal characters")]
    [InlineData("DELEX l IFEQ a", "ERR Key should be of string type if conditions are specified")]
    public void An_invalid_condition_is_rejected(string request, string error)
    {
        _runner.Run("SET k old");
        _runner.Run("LPUSH l a");

        Assert.Equal(error, _runner.Run(request).AsString());
        Assert.Equal("old", _runner.Run("GET k").AsString());
    }

    [Fact]
    public void Without_a_condition_a_key_of_any_type_is_removed()
    {
        _runner.Run("LPUSH l a");

        Assert.Equal(1, _runner.Run("DELEX l").AsInt64());
        Assert.Equal(0, _runner.Run("DELEX l").AsInt64());
    }
}

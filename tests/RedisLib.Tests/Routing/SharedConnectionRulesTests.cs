using RedisLib.Routing;

namespace RedisLib.Tests.Routing;

public sealed class SharedConnectionRulesTests
{
    [Theory]
    [InlineData("MULTI")]
    [InlineData("select", "1")]
    [InlineData("SUBSCRIBE", "channel")]
    [InlineData("CLIENT", "reply", "OFF")]
    [InlineData("BLPOP", "list", "0")]
    [InlineData("WAIT", "1", "0")]
    [InlineData("XREAD", "COUNT", "1", "block", "0", "STREAMS", "s", "$")]
    [InlineData("XREADGROUP", "GROUP", "g", "c", "COUNT", "1", "BLOCK", "0", "STREAMS", "s", ">")]
    public void Commands_that_block_or_change_connection_state_are_rejected(params string[] words)
    {
        var error = SharedConnectionRules.GetError(Command(words));

        Assert.StartsWith($"{words[0].ToUpperInvariant()} is not allowed because ", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET", "k")]
    [InlineData("CLIENT", "LIST")]
    [InlineData("CLIENT", "KILL", "REPLY")]
    [InlineData("XREAD", "STREAMS", "block", "0")]
    [InlineData("LPOP", "BLOCK")]
    public void Commands_that_are_safe_on_a_shared_connection_are_allowed(params string[] words) =>
        Assert.Null(SharedConnectionRules.GetError(Command(words)));

    private static RedisCommand Command(string[] words) =>
        RedisCommand.Create(words[0], [.. words[1..].Select(word => (RedisArgument)word)]);
}

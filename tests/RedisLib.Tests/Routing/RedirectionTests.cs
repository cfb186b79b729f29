using RedisLib.Resp;
using RedisLib.Routing;

namespace RedisLib.Tests.Routing;

public sealed class RedirectionTests
{
    private static readonly RedisEndpoint Responder = new("answered", 7000);

    private static readonly RedisCommand Get = RedisCommand.Create("GET", "key");

    [Theory]
    [InlineData("MOVED 3999 127.0.0.1:6381", "127.0.0.1:6381", false)]
    [InlineData("ASK 3999 host:65535", "host:65535", true)]
    [InlineData("MOVED 3999 :6381", "answered:6381", false)]
    [InlineData("MOVED 3999 ?:6381", "answered:6381", false)]
    [InlineData("MOVED 3999 ::1:6381", "[::1]:6381", false)]
    public void A_redirection_is_parsed_into_its_target_node(string reply, string target, bool isAsking)
    {
        var redirection = Redirection.Parse(Get, RespValue.Error(reply), Responder, commandSlot: 3999, out var slot);

        Assert.Equal(new Redirection(RedisEndpoint.Parse(target), isAsking), redirection);
        Assert.Equal(3999, slot);
    }

    [Theory]
    [InlineData("ERR no such thing")]
    [InlineData("MOVED 3999")]
    [InlineData("MOVED 3999 host")]
    [InlineData("MOVED 3999 host:0")]
    [InlineData("MOVED 3999 host:65536")]
    [InlineData("MOVED 16384 host:6381")]
    [InlineData("MOVED -1 host:6381")]
    [InlineData("MOVED 3999 host:6381 since yesterday")]
    public void A_malformed_redirection_is_ignored(string reply) =>
        Assert.Null(Redirection.Parse(Get, RespValue.Error(reply), Responder, commandSlot: 3999, out _));

    [Theory]
    [InlineData("EVAL", 3999, true)]
    [InlineData("EVAL", 7, false)]
    [InlineData("FCALL", 7, false)]
    [InlineData("UNKNOWN", 7, true)]
    public void A_script_is_redirected_only_for_the_slot_of_its_keys(string command, int slot, bool isRedirection) => Assert.Equal(
        isRedirection,
        Redirection.Parse(
            RedisCommand.Create(command), RespValue.Error($"MOVED {slot} shelf:3"), Responder, commandSlot: 3999, out _) is not null);
}

using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisLib.Tests.Slots;

public sealed class CommandPolicyTests
{
    private static readonly RespValue NotBusy = RespValue.Error("NOTBUSY No scripts in execution right now.");

    [Theory]
    [InlineData("GET")]
    [InlineData("CONFIG", "GET", "maxmemory")]
    [InlineData("SCRIPT")]
    [InlineData("CLUSTER", "INFO")]
    public void Most_commands_are_run_by_one_node(string name, params string[] arguments) => Assert.Null(GetPolicy(name, arguments));

    [Fact]
    public void Command_names_are_case_insensitive() => Assert.True(GetPolicy("config", "set", "maxmemory", "1")!.IncludesReplicas);

    [Fact]
    public void Integer_replies_are_summed() => Assert.Equal(6, Combine("DBSIZE", RespValue.Integer(1), RespValue.Integer(5)).AsInt64());

    [Fact]
    public void Array_replies_are_concatenated() => Assert.Equal(
        ["a", "b", "c"], Combine(
            "KEYS",
            List(RespValue.BulkString("a"), RespValue.BulkString("b")),
            List(),
            List(RespValue.BulkString("c"))).AsArray().Select(key => key.AsString()));

    [Fact]
    public void A_script_exists_only_if_all_nodes_have_it() => Assert.Equal(
        [1, 0, 0],
        GetPolicy("SCRIPT", "EXISTS")!.Combine([List(One, One, Zero), List(One, Zero, Zero)]).AsArray().Select(exists => exists.AsInt64()));

    [Fact]
    public void One_success_is_enough_to_kill_a_script()
    {
        var policy = GetPolicy("SCRIPT", "KILL")!;

        Assert.Equal("OK", policy.Combine([NotBusy, RespValue.SimpleString("OK"), NotBusy]).AsString());
        Assert.True(policy.Combine([NotBusy, NotBusy]).IsError);
    }

    [Fact]
    public void RANDOMKEY_returns_a_key_from_any_nonempty_node()
    {
        Assert.Equal("key", Combine("RANDOMKEY", RespValue.Null, RespValue.BulkString("key")).AsString());
        Assert.True(Combine("RANDOMKEY", RespValue.Null, RespValue.Null).IsNull);
    }

    private static RespValue One => RespValue.Integer(1);

    private static RespValue Zero => RespValue.Integer(0);

    private static CommandPolicy? GetPolicy(string name, params string[] arguments) =>
        CommandPolicy.Find(RedisCommand.Create(name, [.. arguments.Select(argument => (RedisArgument)argument)]));

    private static RespValue Combine(string command, params RespValue[] replies) => GetPolicy(command)!.Combine(replies);

    private static RespValue List(params RespValue[] items) => RespValue.Aggregate(RespType.Array, items);
}

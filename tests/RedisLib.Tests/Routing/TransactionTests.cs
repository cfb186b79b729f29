using RedisLib.Resp;
using RedisLib.Routing;
using RedisLib.Slots;

namespace RedisLib.Tests.Routing;

public sealed class TransactionTests
{
    private static readonly RespValue Ok = RespValue.SimpleString("OK");
    private static readonly RespValue Queued = RespValue.SimpleString("QUEUED");

    [Fact]
    public void A_transaction_begins_with_MULTI_and_ends_with_EXEC() => Assert.Equal(
        ["MULTI", "GET", "INCR", "EXEC"],
        new Transaction([RedisCommand.Create("GET", "a"), RedisCommand.Create("INCR", "a")]).Commands.Select(command => command.Name));

    [Fact]
    public void A_transaction_that_is_empty_or_contains_a_disallowed_command_is_rejected()
    {
        Assert.ThrowsAny<ArgumentException>(() => new Transaction([]));
        Assert.ThrowsAny<ArgumentException>(() => new Transaction([RedisCommand.Create("SELECT", 1)]));
    }

    [Fact]
    public void A_transaction_returns_the_EXEC_reply()
    {
        var all = RespValue.Aggregate(RespType.Array, RespValue.Integer(1), RespValue.Error("ERR no such key"));

        Assert.Equal(all, Transaction.GetResult([Ok, Queued, Queued, all]));
    }

    [Theory]
    [InlineData("MOVED 1 127.0.0.1:2", "EXECABORT Transaction discarded because of previous errors.", "MOVED 1 127.0.0.1:2")]
    [InlineData("QUEUED", "EXECABORT Transaction discarded because of: READONLY You can't write", "READONLY You can't write")]
    [InlineData("QUEUED", "TIMEOUT not committed yet", "TIMEOUT not committed yet")]
    public void An_aborted_transaction_returns_the_underlying_error(string queued, string executed, string reason)
    {
        var first = queued == "QUEUED" ? Queued : RespValue.Error(queued);

        Assert.Equal(reason, Transaction.GetResult([Ok, first, Queued, RespValue.Error(executed)]).AsString());
    }

    [Fact]
    public void The_error_for_a_denied_MULTI_says_that_the_commands_ran_individually()
    {
        var reply = Transaction.GetResult(
            [RespValue.Error("NOPERM no MULTI"), RespValue.Integer(1), RespValue.Error("ERR EXEC without MULTI")]);

        Assert.Equal("NOPERM", reply.ErrorCode);
        Assert.Contains("ran individually", reply.AsString(), StringComparison.Ordinal);
    }

    [Fact]
    public void All_keys_in_a_transaction_must_be_in_the_same_slot()
    {
        Assert.Equal(HashSlot.Of("a"), Slot("{a}:1", "{a}:2"));
        Assert.Throws<ArgumentException>(() => Slot("a", "b"));
        Assert.Equal(CommandKeys.NoSlot, new Transaction([RedisCommand.Create("PING")]).GetSlot(CommandKeys.GetSlot));

        static int Slot(params string[] keys) =>
            new Transaction([.. keys.Select(key => RedisCommand.Create("GET", key))]).GetSlot(CommandKeys.GetSlot);
    }
}

using RedisLib.Resp;
using RedisLib.Routing;
using RedisLib.Slots;

namespace RedisLib.Tests.Routing;

public sealed class TransactionTests
{
    private static readonly RespValue Ok = RespValue.SimpleString("OK");
    private static readonly RespValue Queued = RespValue.SimpleString("QUEUED");

    [Fact]
    public void It_begins_with_MULTI_and_ends_with_EXEC() => Assert.Equal(
        ["MULTI", "GET", "INCR", "EXEC"], new Transaction([RedisCommand.Create("GET", "a"), RedisCommand.Create("INCR", "a")]).Commands.Select(command => command.Name));

    [Fact]
    public void It_has_a_command_and_none_that_a_shared_connection_cannot_take()
    {
        Assert.ThrowsAny<ArgumentException>(() => new Transaction([]));
        Assert.ThrowsAny<ArgumentException>(() => new Transaction([RedisCommand.Create("SELECT", 1)]));
    }

    [Fact]
    public void Its_reply_is_that_of_EXEC()
    {
        var all = RespValue.Aggregate(RespType.Array, RespValue.Integer(1), RespValue.Error("ERR no such key"));

        Assert.Equal(all, Transaction.ReplyOf([Ok, Queued, Queued, all]));
    }

    [Theory]
    [InlineData("MOVED 1 127.0.0.1:2", "EXECABORT Transaction discarded because of previous errors.", "MOVED 1 127.0.0.1:2")]
    [InlineData("QUEUED", "EXECABORT Transaction discarded because of: READONLY You can't write", "READONLY You can't write")]
    [InlineData("QUEUED", "TIMEOUT not committed yet", "TIMEOUT not committed yet")]
    public void The_reason_counts_for_which_nothing_was_run(string queued, string executed, string reason)
    {
        var first = queued == "QUEUED" ? Queued : RespValue.Error(queued);

        Assert.Equal(reason, Transaction.ReplyOf([Ok, first, Queued, RespValue.Error(executed)]).AsString());
    }

    [Fact]
    public void Who_may_not_begin_one_is_told_that_the_commands_ran()
    {
        var reply = Transaction.ReplyOf([RespValue.Error("NOPERM no MULTI"), RespValue.Integer(1), RespValue.Error("ERR EXEC without MULTI")]);

        Assert.Equal("NOPERM", reply.ErrorCode);
        Assert.Contains("ran individually", reply.AsString(), StringComparison.Ordinal);
    }

    [Fact]
    public void All_its_keys_are_of_one_slot()
    {
        Assert.Equal(HashSlot.Of("a"), Slot("{a}:1", "{a}:2"));
        Assert.Throws<ArgumentException>(() => Slot("a", "b"));
        Assert.Equal(CommandKeys.NoSlot, new Transaction([RedisCommand.Create("PING")]).SlotOf(CommandKeys.SlotOf));

        static int Slot(params string[] keys) => new Transaction([.. keys.Select(key => RedisCommand.Create("GET", key))]).SlotOf(CommandKeys.SlotOf);
    }
}

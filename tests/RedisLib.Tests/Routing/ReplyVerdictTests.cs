using RedisLib.Routing;

namespace RedisLib.Tests.Routing;

public sealed class ReplyVerdictTests
{
    [Theory]
    [InlineData("READONLY You can't write against a read only replica.", ReplyVerdict.RolesMoved)]
    [InlineData("READONLY in the words of another server", ReplyVerdict.RolesMoved)]
    [InlineData("LOADING", ReplyVerdict.TryElsewhere)]
    [InlineData("BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.", ReplyVerdict.TryElsewhere)]
    [InlineData("TIMEOUT not committed yet: whether what was asked has happened is not known", ReplyVerdict.OutcomeUnknown)]
    [InlineData("BUSYKEY Target key name already exists.", ReplyVerdict.Final)]
    [InlineData("ERR LOADING", ReplyVerdict.Final)]
    public void A_server_error_is_classified_by_its_error_code(string error, ReplyVerdict expected) =>
        Assert.Equal(expected, ReplyVerdicts.Of("SET", error));

    [Theory]
    [InlineData("BUSY the lock is held")]
    [InlineData("READONLY this account cannot be changed")]
    [InlineData("LOADING")]
    [InlineData("MASTERDOWN")]
    [InlineData("CLUSTERDOWN")]
    [InlineData("TRYAGAIN in a minute")]
    [InlineData("NOREPLICAS")]
    [InlineData("NOTLEADER")]
    [InlineData("NOCLUSTER")]
    [InlineData("TIMEOUT of the order")]
    [InlineData("MOVED to another shelf")]
    public void An_error_from_a_script_function_or_module_is_final_regardless_of_its_code(string error) =>
        Assert.All(
            ["EVAL", "EVALSHA", "EVAL_RO", "FCALL", "fcall_ro", "JSON.SET"],
            command => Assert.Equal(ReplyVerdict.Final, ReplyVerdicts.Of(command, error)));

    [Theory]
    [InlineData("READONLY You can't write against a read only slave.", ReplyVerdict.RolesMoved)]
    [InlineData("READONLY You can't write against a read only replica. script: 6c0ab1, on @user_script:1.", ReplyVerdict.RolesMoved)]
    [InlineData("NOREPLICAS Not enough good replicas to write.", ReplyVerdict.TryElsewhere)]
    [InlineData("LOADING Valkey is loading the dataset in memory", ReplyVerdict.TryElsewhere)]
    [InlineData("CLUSTERDOWN Hash slot not served", ReplyVerdict.TryElsewhere)]
    [InlineData("TIMEOUT not committed yet", ReplyVerdict.OutcomeUnknown)]
    public void A_server_rejection_of_a_script_is_recognized_by_its_message(string error, ReplyVerdict expected) =>
        Assert.Equal(expected, ReplyVerdicts.Of("EVAL", error));
}

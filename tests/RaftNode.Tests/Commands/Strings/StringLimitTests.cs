namespace RaftNode.Tests.Commands.Strings;

public sealed class StringLimitTests
{
    [Theory]
    [InlineData("SETBIT k 80000 1")]
    [InlineData("BITFIELD k SET u8 80000 1")]
    [InlineData("SETRANGE k 10000 x")]
    [InlineData("APPEND long x")]
    public void Log_replay_ignores_the_string_size_limit(string request)
    {
        var runner = new CommandRunner();
        runner.Run($"SET long {new string('x', 1000)}");
        runner.Settings.MaxStringBytes = 1000;
        Assert.StartsWith("ERR", runner.Run(request).AsString());

        runner.State.Role = new() { IsApplyingLog = true };

        Assert.False(runner.Run(request).IsError);
    }
}

using RedisTopologies.Hosting.Planning.LocalMachine;

namespace Hosting.Tests.Planning.LocalMachine;

public sealed class ProcessRunnerTests
{
    [Fact]
    public void The_result_has_the_exit_code_the_output_and_the_first_error_line() => Assert.Equal(
        new(3, "out", "first"),
        ProcessRunner.Run(TimeSpan.FromMinutes(1), "sh", "-c", "echo out; echo first >&2; echo second >&2; exit 3"));

    [Theory]
    [InlineData("sleep 60")]
    [InlineData("exec >&- 2>&-; sleep 60")]
    [InlineData("sleep 10 &")]
    public void A_command_times_out_if_it_keeps_running_or_a_child_keeps_its_output_open(string script) => Assert.Equal(
        new(null, string.Empty, "sh timed out after 0.5 s"), ProcessRunner.Run(TimeSpan.FromMilliseconds(500), "sh", "-c", script));
}

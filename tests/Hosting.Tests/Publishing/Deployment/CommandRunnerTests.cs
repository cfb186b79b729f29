using RedisTopologies.Hosting.Publishing.Deployment;

namespace Hosting.Tests.Publishing.Deployment;

public sealed class CommandRunnerTests
{
    [Fact]
    public async Task The_result_has_the_exit_status_and_both_streams() => Assert.Equal(
        new(false, "out", "error"), await RunAsync(TimeSpan.FromMinutes(1), "sh", "-c", "cat; echo out; echo error >&2; exit 3"));

    [Fact]
    public async Task The_error_for_a_missing_tool_includes_its_name() => Assert.StartsWith(
        "no-such-tool couldn't", (await RunAsync(TimeSpan.FromMinutes(1), "no-such-tool")).Error, StringComparison.Ordinal);

    [Fact]
    public async Task A_command_that_hangs_times_out() => Assert.Equal(
        new(false, "", "The command timed out after 00:00:00.0500000."),
        await RunAsync(TimeSpan.FromMilliseconds(50), "tail", "-f", "/dev/null"));

    private static Task<CommandResult> RunAsync(TimeSpan timeout, params string[] command) =>
        new CommandRunner().RunAsync(command, directory: null, timeout, CancellationToken.None);
}

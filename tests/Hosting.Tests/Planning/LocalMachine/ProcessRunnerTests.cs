using RedisTopologies.Hosting.Planning.LocalMachine;
using TestServers;

namespace Hosting.Tests.Planning.LocalMachine;

public sealed class ProcessRunnerTests
{
    [Fact]
    public void The_result_has_the_exit_code_the_output_and_the_first_error_line() => Assert.Equal(
        new(3, "out", "first"),
        ProcessRunner.Run(TimeSpan.FromMinutes(1), "sh", "-c", "echo out; echo first >&2; echo second >&2; exit 3"));

    [Fact]
    public async Task An_asynchronous_run_has_no_input_and_returns_every_error_line() => Assert.Equal(
        new(3, "out", "first\nsecond"), await RunAsync("cat; echo out; echo first >&2; echo second >&2; exit 3", CancellationToken.None));

    [Fact]
    public void The_error_for_a_missing_tool_includes_its_name() =>
        Assert.Equal(new(null, string.Empty, "no-such-tool is not installed"), ProcessRunner.Run(TimeSpan.FromMinutes(1), "no-such-tool"));

    [Fact]
    public async Task Canceling_a_run_kills_its_process()
    {
        using var directory = new TemporaryDirectory();
        using var cancellation = new CancellationTokenSource();
        var file = Path.Combine(directory.Path, "id");
        var running = RunAsync($"echo $$ >'{file}.new'; mv '{file}.new' '{file}'; exec sleep 600", cancellation.Token);
        await Eventually.Is(() => File.Exists(file));
        var id = (await File.ReadAllTextAsync(file)).Trim();

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        await Eventually.Is(async () => !(await RunAsync($"kill -0 {id}", CancellationToken.None)).Succeeded);
    }

    [Theory]
    [InlineData("sleep 60")]
    [InlineData("exec >&- 2>&-; sleep 60")]
    [InlineData("sleep 10 &")]
    public void A_command_times_out_if_it_keeps_running_or_a_child_keeps_its_output_open(string script) => Assert.Equal(
        new(null, string.Empty, "sh timed out after 0.5 s"), ProcessRunner.Run(TimeSpan.FromMilliseconds(500), "sh", "-c", script));

    private static Task<ProcessResult> RunAsync(string script, CancellationToken cancellationToken) =>
        ProcessRunner.Default.RunAsync(["sh", "-c", script], directory: null, TimeSpan.FromMinutes(1), cancellationToken);
}

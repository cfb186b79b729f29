using System.Diagnostics;
using System.Text;
using TestServers;

namespace Hosting.Tests.Drills;

/// <summary>Runs <c>tests/apps/Orders.AppHost</c> with <c>--drill</c>, in its project's directory as <c>dotnet run</c> does.</summary>
public sealed class StandaloneDrillTests : IDisposable
{
    private const string ShortDrill = "--requests Api.http --scenarios outage --outage 3s --baseline 4s --report-directory reports";

    private readonly TemporaryDirectory _shell = new();

    [Theory]
    [InlineData("cash", "one of: cache")]
    [InlineData("--requests Missing.http", "Missing.http doesn't exist")]
    [InlineData("cache --operation publish", "publishing")]
    [Trait("Duration", "Long")]
    public async Task A_bad_argument_exits_with_3_before_anything_starts(string arguments, string advice)
    {
        var output = await RunAsync(3, $"--drill {arguments}");

        Message.Names(output, advice);
        Assert.DoesNotContain("Starting", output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_pass_exits_with_0_despite_a_finished_job_and_an_unrelated_failure()
    {
        var output = await RunAsync(0, $"--drill {ShortDrill} --jobs worker", worker: "true");

        Message.Names(output, "unrelated exited with code 1", "Running outage", "Recovered in", FindReport("*.html"));
        Assert.DoesNotContain("Redis traffic of each request", output, StringComparison.Ordinal);
        Assert.DoesNotContain("info:", output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task An_unattended_drill_that_needs_a_confirmation_saves_the_question_and_exits_with_2()
    {
        var output = await RunAsync(2, "--drill --report-directory reports");

        Message.Names(output, "Cache misses", AnswerFile, "--yes");
        Message.Names(await File.ReadAllTextAsync(AnswerFile), "\"cacheMisses\": null");
        Assert.DoesNotContain("restarting the apps", output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_finding_exits_with_1() =>
        Message.Names(await RunAsync(1, $"--drill {ShortDrill} --max-latency 1ms --full-report"), "FAILED", "Redis traffic of each");

    [Theory]
    [Trait("Duration", "Long")]
    [InlineData("echo $ConnectionStrings__cache; exit 4", "password=***")]
    [InlineData("true", "--jobs worker")]
    [InlineData("mkdir $SHELL_DIRECTORY/started && exec tail -f /dev/null", "File exists")]
    [InlineData("echo The HostOptions.BackgroundServiceExceptionBehavior is configured to StopHost.", "background service")]
    [Trait("Tier", "Nightly")]
    public async Task An_app_that_crashes_before_the_first_fault_exits_with_3(string worker, string reason) =>
        Message.Names(await RunAsync(3, $"--drill {ShortDrill}", worker), "worker exited", reason);

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_signal_ends_the_fault_and_exits_with_2()
    {
        Message.Names(await RunAsync(2, $"--drill {ShortDrill}", signalAt: "Running outage"), "was canceled");
        Message.Names(await File.ReadAllTextAsync(FindReport("*.xml")), "<error");
    }

    /// <summary>The script starts a child process during shutdown. If the child survives, its file lock makes the restart fail.</summary>
    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task A_child_that_starts_while_its_app_is_stopping_is_killed_before_the_restart()
    {
        const string worker = """
            cd "$SHELL_DIRECTORY"
            exec 9>lock
            flock -n 9 || exit 1
            trap 'if mkdir stopped; then sleep 60 & fi; exit' TERM
            while sleep 0.1 9>&-; do :; done
            """;

        var output = await RunAsync(2, $"--drill {ShortDrill}", worker, signalAt: "Running outage");

        Message.Names(output, "Running outage", "was canceled");
        Assert.True(Directory.Exists(Path.Combine(_shell.Path, "stopped")));
    }

    /// <summary>The command <c>false</c> acts as an engine that is installed, but isn't running.</summary>
    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_volume_that_cannot_be_checked_stops_the_drill_without_claiming_that_it_exists()
    {
        var output = await RunAsync(3, "--ASPIRE_CONTAINER_RUNTIME=false --Runtime=Auto --Volume=orders --drill");

        Message.Names(output, "can't check whether the volume orders exists", "Start Docker", "RedisRuntime.Process");
        Assert.DoesNotContain("used the volume", output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_fallback_to_a_process_and_a_server_that_keeps_running_are_announced()
    {
        // The unknown job stops the AppHost before it starts a server that would outlive the test.
        var output = await RunAsync(
            3, $"--ASPIRE_CONTAINER_RUNTIME=false --Runtime=Auto --PersistentDirectory={_shell.Path} --drill --jobs unknown");

        Message.Names(output, "processes of redis-server, because false isn't responding", "keeps running", "Stop all nodes");
    }

    public void Dispose() => _shell.Dispose();

    private string AnswerFile => Path.Combine(_shell.Path, "cache.drill.json");

    private string FindReport(string pattern) => Assert.Single(Directory.GetFiles(Path.Combine(_shell.Path, "reports"), pattern));

    private async Task<string> RunAsync(int exitCode, string arguments, string? worker = null, string? signalAt = null)
    {
        await File.WriteAllTextAsync(Path.Combine(_shell.Path, "Api.http"), "GET http://localhost/orders");
        var project = Path.GetDirectoryName(new Projects.Orders_AppHost().ProjectPath)!;
        var build = new DirectoryInfo(AppContext.BaseDirectory);
        var assembly = Path.Combine(project, "bin", build.Parent!.Name, build.Name, "Orders.AppHost.dll");
        using var process = Process.Start(new ProcessStartInfo("dotnet", [assembly, .. arguments.Split(' ')])
        {
            WorkingDirectory = project,
            Environment = { ["PWD"] = _shell.Path, ["SHELL_DIRECTORY"] = _shell.Path, ["Worker"] = worker, ["AnswerFile"] = AnswerFile },
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        await using var killing = timeout.Token.Register(process.Kill);
        var (output, errors) = (new StringBuilder(), process.StandardError.ReadToEndAsync(timeout.Token));
        while (await process.StandardOutput.ReadLineAsync(timeout.Token) is { } line)
        {
            output.AppendLine(line);
            if (signalAt is not null && line.Contains(signalAt, StringComparison.Ordinal))
            {
                Process.Start("sh", ["-c", $"kill {process.Id}"]).Dispose();
            }
        }

        await process.WaitForExitAsync(timeout.Token);
        output.Append(await errors);
        Assert.True(process.ExitCode == exitCode, $"The exit code is {process.ExitCode}.\n{output}");
        return $"{output}";
    }
}

using System.Diagnostics;

namespace Tidy.Tests;

/// <summary>Tests scripts/test-report.sh, which lists the skipped and failed tests at the end of a <c>./test</c> run.</summary>
public sealed class TestReportTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("test-report-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void Failed_and_skipped_tests_are_listed_with_decoded_names()
    {
        var results = WriteFile("""
            <UnitTestResult testId="1" testName="A.Passes(text: &quot; outcome=&quot;Failed&quot;)" outcome="Passed" />
            <UnitTestResult testId="2" testName="A.Fails(text: &quot;&lt;it's&gt; &amp; &amp;lt;&quot;)" outcome="Failed">
            <UnitTestResult testId="3" testName="A.IsSkipped" outcome="NotExecuted">
              <Message>No engine</Message>
            <Counters total="3" passed="1" failed="1" />
            """);

        Assert.Equal(
            ["passed 1", "skipped No engine\tA.IsSkipped", """failed A.Fails(text: "<it's> & &lt;")"""],
            Report(["tests", "A", "1", results, WriteFile("")]));
    }

    [Fact]
    public void The_summary_shows_the_start_of_each_error_message()
    {
        var results = WriteFile($"""
            <UnitTestResult testId="1" testName="A.Fails" outcome="Failed">
              <Message>api exited:
              &lt;reason&gt;</Message>
            <UnitTestResult testId="2" testName="B.Fails" outcome="Failed">
              <Message>Too long: {new string('x', 900)}</Message>
            """);

        Assert.Equal(
            ["Failed:", "  A.Fails", "    api exited: <reason>", "  B.Fails", "    Too long: ...", "0 passed, 2 failed"],
            Report(["summary"], string.Join('\n', Report(["tests", "A", "1", results, WriteFile("")])), exitCode: 1));
    }

    [Theory]
    [InlineData("The active test run was aborted. Reason: Test host process crashed", "A: the test host crashed")]
    [InlineData("Data collector 'Blame' message: The specified inactivity time of 10 minutes has elapsed.", "A: the test run hung")]
    public void An_aborted_run_lists_the_project_and_the_running_tests(string message, string expected)
    {
        var log = WriteFile($"{message}\nThe test running when the crash occurred: \nA.Runs\n\nThis test may be the source.\n");

        Assert.Equal(["passed 0", $"failed {expected}", "failed A.Runs (did not finish)"], Report(["tests", "A", "1", "missing.trx", log]));
    }

    [Fact]
    public void A_run_that_fails_without_results_lists_the_project() =>
        Assert.Equal(["passed 0", "failed A: dotnet test exited with code 1"], Report(["tests", "A", "1", "missing.trx", WriteFile("")]));

    [Fact]
    public void A_failed_build_lists_each_project_once()
    {
        var log = WriteFile("/src/A/X.cs(1,1): error CS1: x [/src/A/A.csproj]\n/src/A/Y.cs(1,1): error CS1: y [/src/A/A.csproj]\n");

        Assert.Equal(["failed A.csproj: the build failed"], Report(["build", log]));
    }

    [Fact]
    public void The_summary_of_a_successful_run_has_only_the_totals() =>
        Assert.Equal(["7 passed, 0 failed"], Report(["summary"], "passed 3\npassed 4"));

    [Fact]
    public void A_run_without_tests_fails() => Assert.Equal(["0 passed, 0 failed"], Report(["summary"], "passed 0", exitCode: 1));

    [Fact]
    public void The_summary_groups_skipped_tests_by_reason_before_the_totals() => Assert.Equal(
        ["Skipped: No engine", "  A", "  C", "Skipped: Slow", "  B", "1 passed, 0 failed"],
        Report(["summary"], "skipped No engine\tA\nskipped Slow\tB\npassed 1\nskipped No engine\tC"));

    [Fact]
    public void The_summary_caps_the_list_and_ends_with_the_totals()
    {
        var failures = Enumerable.Range(1, 53).Select(number => $"Test{number}").ToArray();

        Assert.Equal(
            ["Failed:", .. failures.Take(50).Select(name => $"  {name}"), "  ... and 3 more", "7 passed, 53 failed"],
            Report(["summary"], $"passed 7\nfailed {string.Join("\nfailed ", failures)}", exitCode: 1));
    }

    private static string[] Report(string[] arguments, string input = "", int exitCode = 0)
    {
        var start = new ProcessStartInfo(Path.Combine(Repository.Root, "scripts", "test-report.sh"), arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        using var script = Process.Start(start) ?? throw new InvalidOperationException("test-report.sh did not start.");
        script.StandardInput.Write(input);
        script.StandardInput.Close();
        var output = script.StandardOutput.ReadToEnd();
        script.WaitForExit();

        Assert.Equal(exitCode, script.ExitCode);
        return output.TrimEnd('\n').Split('\n');
    }

    private string WriteFile(string content)
    {
        var path = Path.Combine(_directory.FullName, Path.GetRandomFileName());
        File.WriteAllText(path, content);
        return path;
    }
}

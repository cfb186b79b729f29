using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Enforces the rules in CONTRIBUTING.md that no analyzer checks.</summary>
public sealed partial class StyleTests
{
    /// <summary>The maximum number of lines in a source file. A longer file usually has more than one responsibility.</summary>
    private const int MaxFileLines = 500;

    [Fact]
    public void No_source_file_exceeds_the_line_limit()
    {
        var violations = Repository.CSharp()
            .Select(file => (File: file, Count: Repository.Lines(file).Length))
            .Where(file => file.Count > MaxFileLines)
            .Select(file => $"{file.File} has {file.Count} lines");

        Assert.Empty(violations);
    }

    [Fact]
    public void The_code_has_no_todo_markers_or_skipped_tests()
    {
        var violations =
            from file in Repository.CSharp()
            where !file.StartsWith("tests/Tidy.Tests/", StringComparison.Ordinal)
            from line in Repository.Lines(file)
            where Leftover().IsMatch(line)
            select $"{file}: {line.Trim()}";

        Assert.Empty(violations);
    }

    [Fact]
    public void Tests_wait_for_conditions_and_never_sleep()
    {
        // Delays are allowed only in Eventually, which polls a condition until a timeout.
        var violations = Repository.CSharp("tests/")
            .Where(file => !file.EndsWith("/Eventually.cs", StringComparison.Ordinal)
                && !file.StartsWith("tests/Tidy.Tests/", StringComparison.Ordinal))
            .Where(file => Sleep().IsMatch(Repository.Read(file)));

        Assert.Empty(violations);
    }

    [Fact]
    public void Every_test_project_of_the_solution_is_run_by_the_test_command()
    {
        var projects = Repository.Files.Where(file =>
            file.StartsWith("tests/", StringComparison.Ordinal) && file.EndsWith(".csproj", StringComparison.Ordinal));
        var command = Repository.Read("test");
        var solution = Repository.Read("aspire.sln").Replace('\\', '/');

        // A project with special package dependencies can be left out of the solution if the test script runs a check script for it.
        Assert.All(projects, project => Assert.True(
            solution.Contains(project, StringComparison.Ordinal)
                || command.Contains($"tests/suites/{project.Split('/')[2]}/", StringComparison.Ordinal), project));
    }

    [GeneratedRegex(
        @"\b(TODO|FIXME|HACK|XXX)\b|NotImplementedException|Skip\s*=\s*""", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Leftover();

    [GeneratedRegex(@"Thread\.Sleep|Task\.Delay", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Sleep();
}

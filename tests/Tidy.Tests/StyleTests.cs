using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Enforces the rules in CONTRIBUTING.md that no analyzer checks.</summary>
public sealed partial class StyleTests
{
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
    public void Every_test_project_is_built_and_found_by_the_test_command()
    {
        // ./test builds the solution and runs tests/*Tests. Any other project must be a sample app, support code or part of a suite.
        var solution = Repository.Read("aspire.sln").Replace('\\', '/');
        var violations =
            from file in Repository.Files
            where file.StartsWith("tests/", StringComparison.Ordinal) && file.EndsWith(".csproj", StringComparison.Ordinal)
            let name = Path.GetFileNameWithoutExtension(file)
            where name.EndsWith("Tests", StringComparison.Ordinal)
                ? file != $"tests/{name}/{name}.csproj" || !solution.Contains(file, StringComparison.Ordinal)
                : file.Split('/')[1] is not ("apps" or "support" or "suites")
            select file;

        Assert.Empty(violations);
    }

    [Fact]
    public void Every_suite_has_an_entry_script_and_is_run_by_the_workflow()
    {
        var suites = Repository.Files.Where(file => file.StartsWith("tests/suites/", StringComparison.Ordinal))
            .Select(file => file.Split('/')[2]).Distinct();
        var scheduled = Repository.Lines(".github/workflows/suites.yml").Where(line => line.Contains("suite: [", StringComparison.Ordinal))
            .SelectMany(line => line.Split('[', ']')[1].Split(", "));

        Assert.All(suites, suite => Assert.Contains($"tests/suites/{suite}/run", Repository.Files));
        // .ci/run runs the lint suite.
        Assert.Equal(suites, scheduled.Append("lint").Order(StringComparer.Ordinal));
    }

    [GeneratedRegex(
        @"\b(TODO|FIXME|HACK|XXX)\b|NotImplementedException|Skip\s*=\s*""", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Leftover();
}

using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Verifies that the scenario list is complete and that the tests it refers to exist.</summary>
public sealed partial class ScenarioTests
{
    private const string Document = "docs/reference/scenarios.md";

    /// <summary>The Raft scenario families and the number of scenarios in each.</summary>
    private static readonly (char Family, int Count)[] Families = [('J', 22), ('E', 10), ('K', 3), ('B', 22), ('F', 10)];

    [Fact]
    public void Each_scenario_lists_a_test_or_the_reason_that_it_does_not_apply()
    {
        var shown = Repository.Lines(Document)
            .Where(line => Code().IsMatch(line) || line.Contains("does not apply: ", StringComparison.Ordinal))
            .Select(line => Row().Match(line).Groups["id"].Value)
            .Where(id => id.Length > 0);

        Assert.Equal(
            Families.SelectMany(family => Enumerable.Range(1, family.Count), (family, number) => $"{family.Family}{number}"), shown);
    }

    [Fact]
    public void Every_test_in_the_scenario_list_exists()
    {
        var missing = Repository.Lines(Document)
            .SelectMany(line => Code().Matches(line))
            .Where(code => !IsDeclared(code.Groups["type"].Value, code.Groups["member"].Value))
            .Select(code => code.Value);

        Assert.Empty(missing);
    }

    private static bool IsDeclared(string type, string member) => Repository.CSharp("tests/")
        .Where(file => file.EndsWith($"/{type}.cs", StringComparison.Ordinal))
        .Any(file => Regex.IsMatch(
            Repository.Read(file), $@"^ +(public|private|internal) [^=(]*\b{member}\b", RegexOptions.Multiline, TimeSpan.FromSeconds(5)));

    [GeneratedRegex(@"^\| (?<id>[JEKBF]\d+) \|", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Row();

    [GeneratedRegex(@"`(?<type>\w+)\.(?<member>\w+)`", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Code();
}

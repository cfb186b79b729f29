using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Checks the compiled types of the hosting package against the diagram at the start of <c>ARCHITECTURE.md</c>.</summary>
public sealed partial class HostingLayerTests
{
    /// <summary>
    /// The allowed dependencies on higher layers. Documented public members require them, as <c>ARCHITECTURE.md</c> explains.
    /// </summary>
    private static readonly (string Type, string Target)[] Exceptions =
    [
        ("RedisTopologyResource", "Hosting/Planning"),
        ("DrillScenario", "Hosting/Drills/Scenarios"),
        ("DrillReport", "Hosting/Drills/Reports"),
    ];

    private static readonly ILookup<string, string> Arrows = Arrow()
        .Matches(Repository.Read("ARCHITECTURE.md").Split("subgraph Hosting")[1].Split("    end")[0])
        .ToLookup(arrow => arrow.Groups["from"].Value, arrow => arrow.Groups["to"].Value, StringComparer.Ordinal);

    internal static IEnumerable<(SourceType From, SourceType To)> Dependencies =>
        CompiledDependencies.OfHosting.Where(use => !Exceptions.Any(exception => Covers(exception, use)));

    [Fact]
    public void The_diagram_shows_every_directory() => Assert.Equal(
        Repository.CSharp("Hosting/").Select(file => file.Split('/')).Where(path => path.Length > 2).Select(path => path[1]).ToHashSet(),
        Arrows.SelectMany(arrows => arrows.Append(arrows.Key)).ToHashSet());

    [Fact]
    public void Every_dependency_follows_the_arrows_of_the_diagram()
    {
        // Every layer can use the types in the root directory, and those types can use no layer.
        var violations = Dependencies
            .Where(use => use.To.Path is [_, var to, ..] && !(use.From.Path is [_, var from, ..] && Reaches(from, to)))
            .Select(use => $"{use.From} must not use {use.To}")
            .ToList();

        Assert.True(violations.Count == 0, string.Join('\n', violations));
    }

    [Fact]
    public void Every_exception_is_still_needed() =>
        Assert.All(Exceptions, exception => Assert.Contains(CompiledDependencies.OfHosting, use => Covers(exception, use)));

    internal static bool HasException(string file) => Exceptions.Any(exception => exception.Type == Path.GetFileName(file).Split('.')[0]);

    private static bool Reaches(string from, string to) => from == to || DependencyCycleTests.Reachable(Arrows, from, []).Contains(to);

    private static bool Covers((string Type, string Target) exception, (SourceType From, SourceType To) use) =>
        use.From.Name == exception.Type && $"{use.To}/".StartsWith($"{exception.Target}/", StringComparison.Ordinal);

    [GeneratedRegex(@"(?<from>\w+) --> (?=(?<to>\w+))", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Arrow();
}

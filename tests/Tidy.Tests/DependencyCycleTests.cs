using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Detects dependency cycles between sibling directories.</summary>
/// <remarks>
/// The dependencies come from the using directives. For Hosting, whose public types need no directive, they also come from the compiled
/// types. Those alone wouldn't show a constant that the compiler has inlined.
/// </remarks>
public sealed partial class DependencyCycleTests
{
    [Fact]
    public void No_directory_is_part_of_a_dependency_cycle()
    {
        var uses = GetDependencies().Distinct().ToLookup(use => use.From, use => use.To);
        var cycles = uses.Select(use => use.Key)
            .Where(folder => Reachable(uses, folder, []).Contains(folder))
            .Order(StringComparer.Ordinal)
            .GroupBy(folder => folder[..folder.LastIndexOf('/')], Path.GetFileName)
            .Select(parent => $"{parent.Key}: {string.Join(' ', parent)}")
            .ToList();

        Assert.True(cycles.Count == 0, $"These directories have circular dependencies:\n{string.Join('\n', cycles)}");
    }

    internal static HashSet<string> Reachable(ILookup<string, string> uses, string folder, HashSet<string> found)
    {
        foreach (var next in uses[folder].Where(found.Add))
        {
            Reachable(uses, next, found);
        }

        return found;
    }

    private static IEnumerable<(string[] Source, string[] Target)> ReadDirectives() =>
        from file in Repository.ProductCode
        where !HostingLayerTests.HasException(file)
        from directive in UsingDirective().Matches(Repository.Read(file))
        let source = file.Replace("RaftNode/Engine/", "RaftNode/", StringComparison.Ordinal).Split('/')[..^1]
        select (source, directive.Groups["folder"].Value.Split('.'));

    /// <summary>Returns each dependency as the pair of sibling directories where the paths of its source and target diverge.</summary>
    private static IEnumerable<(string From, string To)> GetDependencies() =>
        from use in ReadDirectives().Concat(HostingLayerTests.Dependencies.Select(use => (Source: use.From.Path, Target: use.To.Path)))
        let source = use.Source
        let target = use.Target
        let shared = source.Zip(target).TakeWhile(pair => pair.First == pair.Second).Count()
        where shared > 0 && shared < source.Length && shared < target.Length
        select (string.Join('/', source[..(shared + 1)]), string.Join('/', target[..(shared + 1)]));

    [GeneratedRegex(@"(?m)^using (RedisTopologies\.)?(?<folder>[\w.]+);", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex UsingDirective();
}

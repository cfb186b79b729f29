using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>Verifies that the links in the documentation work.</summary>
public sealed partial class DocumentationTests
{
    private static IEnumerable<string> Pages => Repository.Files.Where(file => file.EndsWith(".md", StringComparison.Ordinal));

    [Fact]
    public void Every_link_points_to_an_existing_file_and_heading()
    {
        var broken =
            from page in Pages
            from link in GetLinks(page)
            where !Exists(link.File, link.Anchor)
            select $"{page}: {link.File}#{link.Anchor}";

        Assert.False(broken.Any(), $"These links are broken:\n{string.Join('\n', broken)}");
    }

    [Fact]
    public void The_index_links_to_every_page()
    {
        var indexed = GetLinks("docs/README.md").Select(link => link.File).Append("docs/README.md");

        Assert.Empty(Pages.Where(page => page.StartsWith("docs/", StringComparison.Ordinal)).Except(indexed));
    }

    /// <summary>Returns the relative links of a page, with each target resolved against the repository root.</summary>
    private static IEnumerable<(string File, string Anchor)> GetLinks(string page) =>
        from link in Link().Matches(ReadProse(page))
        let path = link.Groups["path"].Value
        let target = path.Length == 0 ? Path.Combine(Repository.Root, page) : Path.Combine(Repository.Root, page, "..", path)
        select (Path.GetRelativePath(Repository.Root, target).Replace('\\', '/'), link.Groups["anchor"].Value);

    private static bool Exists(string file, string anchor) =>
        Path.Exists(Path.Combine(Repository.Root, file))
        && (anchor.Length == 0 || Heading().Matches(ReadProse(file)).Any(heading => ToAnchor(heading.Groups["text"].Value) == anchor));

    /// <summary>Converts a heading to an anchor in the same way as GitHub.</summary>
    private static string ToAnchor(string heading) =>
        string.Concat(heading.ToLowerInvariant().Replace(' ', '-').Where(c => char.IsLetterOrDigit(c) || c is '-' or '_'));

    private static string ReadProse(string page) => CodeBlock().Replace(Repository.Read(page), "");

    [GeneratedRegex(
        @"\]\((?!https?:)(?<path>[^)#\s]*)(#(?<anchor>[^)]+))?\)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Link();

    [GeneratedRegex(@"(?m)^#+ (?<text>.+)$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Heading();

    [GeneratedRegex(@"(?s)```.*?```", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex CodeBlock();
}

using System.Text.RegularExpressions;

namespace Tidy.Tests;

/// <summary>
/// Enforces the rules for line length and comment wording in product code. In tests and benchmarks, the number of long lines must not
/// increase.
/// </summary>
public sealed partial class WordingTests
{
    private const int MaxColumns = 140;

    private const int WideLinesOutsideProducts = 895;

    [Fact]
    public void No_line_of_a_product_is_wider_than_140_columns() => Assert.Empty(Find(Repository.ProductCode, IsWide));

    [Fact]
    public void Tests_and_benchmarks_get_no_more_wide_lines() =>
        Assert.InRange(Find(Repository.CSharp().Except(Repository.ProductCode), IsWide).Count(), 0, WideLinesOutsideProducts);

    [Fact]
    public void A_comment_of_a_product_names_its_subject() => Assert.Empty(Find(Repository.ProductCode, VagueSubject().IsMatch));

    private static bool IsWide(string line) => line.Length > MaxColumns;

    private static IEnumerable<string> Find(IEnumerable<string> files, Func<string, bool> offends) =>
        from file in files
        from line in Repository.Lines(file).Index()
        where offends(line.Item)
        select $"{file}:{line.Index + 1}";

    [GeneratedRegex(
        @"(?i:^\s*//.*\b(who|whom|whoever|nobody|somebody)\b)"
        + @"|/// <(summary|param|returns|exception)[^>]*>(It|Its|They|Their|Those|These|What|How|Someone|Something) ",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 5000)]
    private static partial Regex VagueSubject();
}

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
    public void No_product_code_line_exceeds_140_columns() => Assert.Empty(Find(Repository.ProductCode, IsWide));

    [Fact]
    public void The_number_of_long_lines_in_tests_and_benchmarks_does_not_increase() =>
        Assert.InRange(Find(Repository.CSharp().Except(Repository.ProductCode), IsWide).Count(), 0, WideLinesOutsideProducts);

    [Fact]
    public void Product_comments_have_no_vague_subjects() => Assert.Empty(Find(Repository.ProductCode, VagueSubject().IsMatch));

    private static bool IsWide(string line) => line.Length > MaxColumns;

    private static IEnumerable<string> Find(IEnumerable<string> files, Func<string, bool> isViolation) =>
        from file in files
        from line in Repository.Lines(file).Index()
        where isViolation(line.Item)
        select $"{file}:{line.Index + 1}";

    [GeneratedRegex(
        @"(?i:^\s*//.*\b(who|whom|whoever|nobody|somebody)\b)"
        + @"|/// <(summary|param|returns|exception)[^>]*>(It|Its|They|Their|Those|These|What|How|Someone|Something) ",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 5000)]
    private static partial Regex VagueSubject();
}

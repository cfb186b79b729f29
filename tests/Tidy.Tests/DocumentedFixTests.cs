namespace Tidy.Tests;

/// <summary>Verifies that the documentation shows the same code that a drill prints.</summary>
public sealed class DocumentedFixTests
{
    private const string Fixes = "Hosting/Drills/Causes/Fixes/";

    [Fact]
    public void The_code_in_the_scorecard_is_exactly_the_printed_fixes() => Assert.Equal(
        Repository.Files.Where(file => file.StartsWith(Fixes, StringComparison.Ordinal) && Path.GetExtension(file) is ".cs" or ".mjs")
            .Select(Repository.Read).Order(),
        GetCodeBlocks("docs/reference/scorecard.md").Order());

    [Fact]
    public void The_guide_shows_the_call_that_the_fix_documents_and_the_suite_runs()
    {
        var call = Assert.Single(GetCodeBlocks("docs/guides/run-a-drill.md"), code => code.Contains("QuitOnReadOnly"));

        Assert.Contains(call, Repository.Read($"{Fixes}QuitOnReadOnly.cs"), StringComparison.Ordinal);
        Assert.Contains(call, Repository.Read("tests/suites/drills/Apps/Current/Caches.cs"), StringComparison.Ordinal);
    }

    private static IEnumerable<string> GetCodeBlocks(string page) =>
        Repository.Read(page).Split("```").Where((_, index) => index % 2 == 1).Select(block => block.Split('\n', 2)[1]);
}

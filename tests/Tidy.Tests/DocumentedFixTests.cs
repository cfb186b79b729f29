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
    public void The_suite_runs_the_call_that_the_fix_documents()
    {
        var call = Repository.Read($"{Fixes}QuitOnReadOnly.cs").Split('\n')[1].TrimStart('/', ' ');

        Assert.EndsWith("QuitOnReadOnlyAsync());", call, StringComparison.Ordinal);
        Assert.Contains(call, Repository.Read("tests/suites/drills/Apps/Current/Caches.cs"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("docs/guides/run-a-drill.md")]
    [InlineData("Hosting/Drills/Causes/ResilienceFix.cs")]
    [InlineData("tests/suites/drills/Apps/Current/SampleApp.Resilience.cs")]
    public void The_guide_the_advice_and_the_suite_use_the_same_resilience_call(string file) =>
        Assert.Contains("builder.AddRedisResilience(", Repository.Read(file), StringComparison.Ordinal);

    private static IEnumerable<string> GetCodeBlocks(string page) =>
        Repository.Read(page).Split("```").Where((_, index) => index % 2 == 1).Select(block => block.Split('\n', 2)[1]);
}

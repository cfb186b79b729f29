namespace Tidy.Tests;

public sealed class ExampleTests
{
    [Fact]
    public void The_documented_sample_app_matches_the_tested_app() =>
        Assert.Contains(
            Repository.Read("tests/apps/PriceList/Program.cs"), Repository.Read("docs/reference/aspnet.md"), StringComparison.Ordinal);

    [Fact]
    public void The_documented_browser_journey_matches_the_tested_one()
    {
        var tested = Repository.Read("tests/Testing.Tests/BrowserJourneyTests.cs").Split("// The documented journey")[1];
        var lines = tested.Replace("\n        ", "\n", StringComparison.Ordinal).Split('\n')[1..^1];
        var guides = Repository.Files.Where(file => file.StartsWith("docs/guides/", StringComparison.Ordinal));

        Assert.NotEmpty(lines);
        Assert.Contains(guides, guide => Repository.Read(guide).Contains(string.Join('\n', lines), StringComparison.Ordinal));
    }
}

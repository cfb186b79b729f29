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

        Assert.NotEmpty(lines);
        Assert.Contains(string.Join('\n', lines), Repository.Read("docs/reference/drills.md"), StringComparison.Ordinal);
    }
}

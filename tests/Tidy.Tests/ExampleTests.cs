namespace Tidy.Tests;

public sealed class ExampleTests
{
    [Fact]
    public void The_documented_sample_app_matches_the_tested_app() =>
        Assert.Contains(
            Repository.Read("tests/apps/PriceList/Program.cs"), Repository.Read("docs/reference/aspnet.md"), StringComparison.Ordinal);
}

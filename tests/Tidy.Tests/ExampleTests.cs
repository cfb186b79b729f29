namespace Tidy.Tests;

public sealed class ExampleTests
{
    [Fact]
    public void The_application_in_the_manual_is_the_one_that_is_tested() =>
        Assert.Contains(Repository.Read("tests/PriceList/Program.cs"), Repository.Read("docs/reference/aspnet.md"), StringComparison.Ordinal);
}

using Xunit.Sdk;

namespace AppHost.Tests;

[Collection(SharedRunDefinition.Name)]
public sealed class BrowserTests(SharedRun run)
{
    [Fact]
    public async Task The_page_check_reports_script_errors_console_errors_and_violations_in_each_color_scheme()
    {
        const string Page = """
            <html lang="en" style="color-scheme: light dark; background: light-dark(#fff, #000)"><title>Faults</title><main><h1>Faults</h1>
            <p id="pale" style="color: #eee">text</p><p id="dim" style="color: #111">text</p>
            <script>console.error('logged'); throw new Error('uncaught');</script>
            """;
        await run.Browser.OpenAsync(new Uri($"data:text/html,{Uri.EscapeDataString(Page)}"));

        var failure = await Assert.ThrowsAsync<TrueException>(run.Browser.AssertNoErrorsOrViolationsAsync);

        Assert.All(
            ["Light: color-contrast at #pale", "Dark: color-contrast at #dim", "\nlogged", "Error: uncaught"],
            (string problem) => Assert.Contains(problem, failure.Message, StringComparison.Ordinal));
    }
}

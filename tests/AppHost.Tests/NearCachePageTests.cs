using Microsoft.Playwright;
using TestServers;

namespace AppHost.Tests;

[Collection(SharedRunDefinition.Name)]
public sealed class NearCachePageTests(SharedRun run)
{
    [Fact]
    public async Task The_page_shows_a_written_value_as_a_remote_read_and_then_as_a_local_one()
    {
        var page = await run.Browser.OpenAsync(new Uri(run.AppHost.ApiAddress, "/docs/near-cache"));

        await page.ClickAsync("#write");
        var written = new PageLocatorOptions { HasText = await page.Locator("tr.write td").Nth(1).InnerTextAsync() };

        await Assertions.Expect(page.Locator("tr.remote", written).First).ToBeVisibleAsync();
        await Eventually.Is(
            async () =>
            {
                await page.ClickAsync("button:text-is('Read')");
                return await page.Locator("tr.local", written).CountAsync() > 0;
            },
            TimeSpan.FromMinutes(1));
        await run.Browser.AssertNoErrorsOrViolationsAsync();
    }
}

using AppHost.Tests;
using Microsoft.Playwright;
using RedisTopologies.Testing;
using TestServers;
using static Microsoft.Playwright.Assertions;

namespace Testing.Tests;

public sealed class DrillPageTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_live_page_fills_in_a_drill_and_the_saved_report_shows_the_same_finding_and_chart()
    {
        using var reports = new TemporaryDirectory();
        var answer = Path.Combine(reports.Path, "cache.drill.json");
        await using var application = await TestApplication.StartAsync(builder =>
        {
            builder.Configuration["RedisLivePage:Enabled"] = "true";
            var cache = builder.AddRedis("cache").WithFaultInjection().WithDrill(drill =>
            {
                (drill.Baseline, drill.RecoveryTimeout) = (TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(14));
                (drill.ReportDirectory, drill.AnswerFile) = (reports.Path, answer);
            });
            builder.AddProject<Projects.Orders>("api").WithHttpEndpoint().WithReference(cache).WaitFor(cache);
        });
        Assert.True(application.Application.ResourceNotifications.TryGetCurrentState("cache", out var state));
        await using var browser = await Browser.StartAsync();
        var link = state.Snapshot.Urls.Single(url => url.DisplayProperties.DisplayName == "Live view");
        var page = await browser.OpenAsync(new Uri(link.Url));
        var patiently = new LocatorAssertionsToContainTextOptions { Timeout = 120_000 };
        var cell = page.Locator("td[data-scenario=demoted-primary] button");
        var selection = page.GetByRole(AriaRole.Region, new() { Name = "Selected result" });

        await page.GetByRole(AriaRole.Button, new() { Name = "Options" }).ClickAsync();
        await page.GetByLabel("Requests").FillAsync("/orders, /<i>missing</i>");
        await page.GetByLabel("Scenarios").SelectOptionAsync("demoted-primary");
        await page.GetByRole(AriaRole.Button, new() { Name = "Run drill" }).ClickAsync();
        await page.GetByLabel("Vary the GET requests").UncheckAsync();
        await browser.AssertNoErrorsOrViolationsAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Save and run drill" }).ClickAsync();
        await Expect(page.Locator(".drill-cause")).ToContainTextAsync("provisional", patiently);
        await cell.PressAsync("Enter");
        await Expect(selection).ToContainTextAsync("api, demoted-primary");
        await Expect(page.Locator(".drill-summary")).ToContainTextAsync("1 finding", patiently);
        await Expect(cell).ToBeFocusedAsync();
        await AssertFindingAsync();

        await browser.OpenAsync(new Uri(Assert.Single(Directory.GetFiles(reports.Path, "*.html"))));
        await AssertFindingAsync();
        await cell.ClickAsync();
        await Expect(selection).ToBeHiddenAsync();
        await cell.ClickAsync();
        await Expect(selection).ToBeVisibleAsync();

        await browser.OpenAsync(new Uri(link.Url));
        await page.GetByRole(AriaRole.Button, new() { Name = "Options" }).ClickAsync();
        await page.GetByLabel("Requests").FillAsync("<b>orders</b>");
        await page.GetByRole(AriaRole.Button, new() { Name = "Run drill" }).ClickAsync();
        await Expect(page.Locator("#drill-error")).ToContainTextAsync("'<b>orders</b>' isn't a request");

        await page.GetByLabel("Requests").FillAsync("/orders");
        await page.GetByLabel("Max latency").FillAsync("<b>soon</b>");
        await page.GetByRole(AriaRole.Button, new() { Name = "Run drill" }).ClickAsync();
        await Expect(page.Locator("#drill-error")).ToContainTextAsync("<b>soon</b>");
        Assert.Matches("\"cacheMisses\": false[^$]*\"discardChanges\": true", await File.ReadAllTextAsync(answer));

        async Task AssertFindingAsync()
        {
            await Expect(cell).ToHaveTextAsync("Failed");
            await Expect(page.Locator(".drill-cause pre")).ToContainTextAsync("READONLY");
            await Expect(page.Locator(".drill-details")).ToContainTextAsync("GET /<i>missing</i>");
            await Expect(page.Locator(".drill-cause")).ToContainTextAsync("requests failed");
            await Expect(page.Locator(".drill-cause")).ToContainTextAsync("--accept api:demoted-primary:");
            await Expect(cell).ToHaveAttributeAsync("aria-expanded", "true");
            var lane = selection.GetByRole(AriaRole.Img, new() { Name = "GET /orders" });
            await Expect(lane.Locator(".chart-normal").First).ToBeVisibleAsync();
            await Expect(lane.Locator(".chart-failed").First).ToBeVisibleAsync();
            await Expect(selection.Locator(".chart-work").First).ToBeVisibleAsync();
            await Expect(selection.GetByRole(AriaRole.Table)).ToContainTextAsync("Round trips");
            await browser.AssertNoErrorsOrViolationsAsync();
        }
    }
}

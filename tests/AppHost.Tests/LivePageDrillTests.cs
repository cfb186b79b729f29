using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AppHost.Tests;

/// <summary>Tests the sample's drills on their own application, because they restart apps and change primaries.</summary>
[Trait("Duration", "Long")]
public sealed class LivePageDrillTests
{
    /// <summary>The time for the first result, in milliseconds. It's twice the promised minute, to allow for a busy machine.</summary>
    private const float FirstResultTimeout = 120_000;

    /// <summary>The time for all scenarios of a topology, in milliseconds.</summary>
    private const float DrillTimeout = 600_000;

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task One_click_shows_that_an_outage_makes_users_wait_for_seconds_only_without_the_fix()
    {
        await using var browser = await Browser.StartAsync();
        await using var appHost = await AppHostProcess.StartAsync("--Topologies:Defaults:Runtime=Process");
        var page = await LivePageTests.OpenAsync(appHost, browser);
        await page.SetViewportSizeAsync(1366, 768);
        foreach (var selector in (string[])["#drill-run", "[data-topology=raft]", "#run"])
        {
            await Expect(page.Locator(selector)).ToBeInViewportAsync(new() { Ratio = 1 });
        }

        await page.GetByRole(AriaRole.Button, new() { Name = "Run drill" }).ClickAsync();

        var original = page.Locator("[data-compared=outage]:first-child [data-app=store]");
        var changed = page.Locator("[data-compared=outage] [data-app=store-resilient]");
        await Expect(original).ToContainTextAsync("Users waited up to", new() { Timeout = FirstResultTimeout });
        await Expect(original.Locator(".bar-slow").First).ToBeInViewportAsync();
        await Expect(changed.Locator(".comparison-result.success")).ToBeVisibleAsync();
        await Expect(changed.Locator(".bar-normal").First).ToBeInViewportAsync();
        await Expect(page.Locator(".comparison code")).ToHaveTextAsync("builder.AddRedisResilience();");
        await browser.AssertNoErrorsOrViolationsAsync();
    }

    [Theory]
    [Trait("Tier", "Nightly")]
    [InlineData("master-replica")]
    [InlineData("sentinel")]
    [InlineData("cluster")]
    [InlineData("raft")]
    public async Task A_drill_of_a_topology_gives_a_verdict_for_every_scenario_without_input(string topology)
    {
        await using var browser = await Browser.StartAsync();
        await using var appHost = await AppHostProcess.StartAsync("--Topologies:Defaults:Runtime=Process");
        var page = await LivePageTests.OpenAsync(appHost, browser);

        await page.SelectOptionAsync("[name=topology]", topology);
        await page.GetByRole(AriaRole.Button, new() { Name = "Run drill" }).ClickAsync();

        await Expect(page.Locator(".drill-details")).ToContainTextAsync("Saved as", new() { Timeout = DrillTimeout });
        await Expect(page.Locator("#drill-view")).ToContainTextAsync($"The drill of {topology} passed");
        await Expect(page.GetByRole(AriaRole.Link, new() { Name = "View the trace" })).ToBeVisibleAsync();
        await Expect(page.Locator("td[data-outcome]:not([data-outcome=passed])")).ToHaveCountAsync(0);
        await Expect(page.Locator("#drill-view")).ToContainTextAsync($"POST /{topology}/cache");
        Assert.DoesNotContain("api has exited", appHost.Output, StringComparison.Ordinal);
    }
}

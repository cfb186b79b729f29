using System.Threading.RateLimiting;
using Microsoft.Playwright;
using RedisTopologies;
using RedisTopologies.Testing;
using Xunit.Abstractions;

namespace Testing.Tests;

/// <summary>Drills a Blazor Server app with the documented Playwright journey as its only traffic.</summary>
[Trait("Tier", "Nightly")]
public sealed class BrowserJourneyTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_correct_app_passes_every_scenario_and_its_impact_is_reported()
    {
        var report = await DrillAsync("fixed", options => options.Scenarios = [DrillScenario.NoFault, .. DrillScenario.All]);

        report.AssertPassed();
        var affected = report.Results.Where(result => result is { Resource: "(traffic)", Impact.IsAffected: true })
            .Select(result => result.Scenario).ToHashSet();
        Assert.Superset(new HashSet<string> { "outage", "slow-redis", "full-memory" }, affected);
    }

    [Fact]
    public async Task A_button_that_hangs_after_an_error_is_a_finding()
    {
        var report = await DrillAsync(
            "leaks-lock", options => (options.Scenarios, options.RecoveryTimeout) = ([DrillScenario.FullMemory], TimeSpan.FromSeconds(20)));

        Assert.Equal(DrillOutcome.Failed, report.Outcome);
    }

    /// <summary>Adds the journey, and returns a function that closes its browser.</summary>
    private static Func<Task> AddJourney(
        IDistributedApplicationBuilder builder, IResourceBuilder<RedisResource> cache, IResourceBuilder<ProjectResource> web)
    {
        // The documented journey begins here.
        IPage? page = null;
        var isConnected = false;

        // The drill calls Traffic every second, even if the previous call is still running. The calls share one tab, so they take turns.
        var turns = new ConcurrencyLimiter(new() { PermitLimit = 1, QueueLimit = 100 });

        cache.WithDrill(drill => drill.Traffic = async token =>
        {
            using var turn = await turns.AcquireAsync(1, token);
            page ??= await OpenBrowserAsync();
            if (!isConnected)
            {
                await page.GotoAsync($"{web.GetEndpoint("http").Url}/likes");
            }

            // If the click throws, the next call reloads the page, as a user would.
            isConnected = false;
            await ClickLikeAsync(page);
            isConnected = true;
        });

        async Task<IPage> OpenBrowserAsync()
        {
            var playwright = await Playwright.CreateAsync();
            var browser = await playwright.Chromium.LaunchAsync(new() { ExecutablePath = builder.Configuration["BrowserPath"] });
            var tab = await browser.NewPageAsync();

            // Fail before the drill's own timeout of 10 seconds.
            tab.SetDefaultTimeout(8000);
            return tab;
        }

        static async Task ClickLikeAsync(IPage tab)
        {
            // A prerendered button ignores clicks until Blazor has attached its handler.
            await tab.WaitForFunctionAsync("/_blazorEvents/.test(Object.keys(document.querySelector('#like') ?? {}))");
            var before = await tab.Locator("#count").InnerTextAsync();
            await tab.Locator("#like").ClickAsync();

            // Wait until the count changes or Blazor shows its error bar.
            var newCount = tab.Locator($"#count:not(:text-is('{before}')):visible");
            var errorBar = tab.Locator("#blazor-error-ui:visible");
            await newCount.Or(errorBar).WaitForAsync();
            if (await errorBar.CountAsync() > 0)
            {
                throw new InvalidOperationException("The circuit failed.");
            }
        }
        // The documented journey ends here.
        return () => page?.Context.Browser!.CloseAsync() ?? Task.CompletedTask;
    }

    private async Task<DrillReport> DrillAsync(string behavior, Action<DrillOptions> configure)
    {
        Func<Task>? closeBrowser = null;
        await using var application = await TestApplication.StartAsync(builder =>
        {
            builder.Configuration["BrowserPath"] = AppHost.Tests.Browser.FindChromium();
            var cache = builder.AddRedis("cache").WithFaultInjection();
            cache.AsTopology().WithRuntime(RedisRuntime.Process);
            var web = builder.AddProject<Projects.Catalog>("web").WithHttpEndpoint().WithArgs("blazor", behavior);
            closeBrowser = AddJourney(builder, cache, web.WithReference(cache).WaitFor(cache));
        });

        try
        {
            var report = await application.Topology("cache").DrillAsync(configure);
            output.WriteLine(report.ToString());
            return report;
        }
        finally
        {
            await closeBrowser!();
        }
    }
}

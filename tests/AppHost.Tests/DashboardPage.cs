using Microsoft.Playwright;

namespace AppHost.Tests;

/// <summary>A page object for the Aspire dashboard. Screenshots are saved under <c>artifacts/screenshots</c>.</summary>
public sealed class DashboardPage(IPage page, Uri login)
{
    /// <summary>
    /// The time to wait for a click to take effect, in milliseconds. The page normally responds in under a second, but can take several
    /// seconds on a busy machine.
    /// </summary>
    private const float ClickTimeoutMilliseconds = 10_000;

    private const int MaxClicks = 3;

    public IPage Page => page;

    public static async Task<DashboardPage> OpenAsync(Browser browser, Uri login)
    {
        var dashboard = new DashboardPage(await browser.OpenAsync(login), login);
        await dashboard.Row("api").WaitForAsync();
        return dashboard;
    }

    /// <summary>Opens the dashboard at the specified path instead of the resources page.</summary>
    public static async Task<DashboardPage> OpenAsync(Browser browser, Uri login, string path) =>
        new(await browser.OpenAsync(new Uri($"{login}&returnUrl={Uri.EscapeDataString(path)}")), login);

    /// <summary>Waits for a trace to appear on the traces page and then opens it.</summary>
    public static async Task<DashboardPage> OpenTraceAsync(Browser browser, Uri login, string trace)
    {
        var dashboard = await OpenAsync(browser, login, "/traces");

        // The list shows only the first characters of each trace ID.
        await dashboard.Page.GetByRole(AriaRole.Row).GetByText(trace[..7]).ClickAsync();
        return dashboard;
    }

    /// <summary>Locates a resource's row in the resources table.</summary>
    public ILocator Row(string resource) => page.Locator($"td[title$=': {resource}']").Locator("..");

    /// <summary>Locates an instrument in the tree on the metrics page.</summary>
    public ILocator Instrument(string name) => page.Locator($"fluent-tree-item[title='{name}']");

    public ILocator State(string resource) => Row(resource).Locator("td[col-index='2']");

    /// <summary>Locates the display text of a node's URL, which starts with the node's role.</summary>
    public ILocator Link(string node) => Row(node).Locator("td[col-index='5']");

    /// <summary>Selects a command from a resource's menu and retries until the expected element appears.</summary>
    /// <remarks>
    /// The dashboard re-renders a row whenever its resource changes. A click during a re-render can be lost or can leave the menu open, so
    /// this method reloads the page before it retries.
    /// </remarks>
    /// <param name="resource">The resource name.</param>
    /// <param name="command">The display name of the command.</param>
    /// <param name="effect">The element that appears when the command takes effect.</param>
    /// <param name="isNested">
    /// Whether the command is in the <c>Commands</c> submenu, which is used for resources that have many commands.
    /// </param>
    public Task RunCommandAsync(string resource, string command, ILocator effect, bool isNested = false) =>
        RetryAsync($"no-effect-{command}", async isRetry =>
        {
            if (isRetry)
            {
                await Row(resource).WaitForAsync();
                if (await effect.IsVisibleAsync())
                {
                    return;
                }
            }

            await Row(resource).Locator("fluent-button[aria-label='Actions']")
                .ClickAsync(new LocatorClickOptions { Timeout = ClickTimeoutMilliseconds });
            if (isNested)
            {
                await MenuItem("Commands").HoverAsync(new LocatorHoverOptions { Timeout = ClickTimeoutMilliseconds });
            }

            await MenuItem(command).ClickAsync(new LocatorClickOptions { Timeout = ClickTimeoutMilliseconds });
            await effect.WaitForAsync(new LocatorWaitForOptions { Timeout = ClickTimeoutMilliseconds });
        });

    private ILocator MenuItem(string name) => page.GetByRole(AriaRole.Menuitem, new PageGetByRoleOptions { Name = name, Exact = true });

    /// <summary>Gets the Yes button in a command's confirmation dialog.</summary>
    public ILocator Yes => page.Locator("fluent-dialog").GetByText("Yes", new LocatorGetByTextOptions { Exact = true });

    private ILocator Spans => page.GetByRole(AriaRole.Region, new PageGetByRoleOptions { Name = "Trace detail" }).GetByRole(AriaRole.Row);

    /// <summary>Waits until the selected trace has exactly one span with the specified name and resource.</summary>
    /// <remarks>The dashboard can miss spans that arrive while it opens a trace, so this method reloads the page and retries.</remarks>
    public async Task ExpectSpanAsync(string name, string resource)
    {
        var span = Spans.Filter(new LocatorFilterOptions { HasText = name })
            .Filter(new LocatorFilterOptions { Has = page.GetByText(resource, new PageGetByTextOptions { Exact = true }) });
        await RetryAsync("no-span", _ => span.First.WaitForAsync(new LocatorWaitForOptions { Timeout = ClickTimeoutMilliseconds }));
        await Assertions.Expect(span).ToHaveCountAsync(1);
    }

    /// <summary>Clicks a span in the selected trace and retries until the expected detail appears.</summary>
    /// <remarks>The trace list remains visible briefly after navigation and contains rows with the same name.</remarks>
    public Task OpenSpanAsync(string name, ILocator detail) => RetryAsync("no-span-detail", async _ =>
    {
        await Spans.Filter(new LocatorFilterOptions { HasText = name }).First
            .ClickAsync(new LocatorClickOptions { Timeout = ClickTimeoutMilliseconds });
        await detail.WaitForAsync(new LocatorWaitForOptions { Timeout = ClickTimeoutMilliseconds });
    });

    /// <summary>Runs an action. If it times out, saves a screenshot, reloads the page, and retries.</summary>
    /// <param name="screenshot">The prefix of the screenshot's name.</param>
    /// <param name="action">The action. Its argument indicates whether the call is a retry.</param>
    private async Task RetryAsync(string screenshot, Func<bool, Task> action)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await action(attempt > 1);
                return;
            }
            catch (TimeoutException) when (attempt < MaxClicks)
            {
                await ScreenshotAsync($"{screenshot}-{attempt}");
                await page.ReloadAsync();
            }
        }
    }

    public Task GoAsync(string path) => page.GotoAsync(new Uri(login, path).ToString());

    public async Task ScreenshotAsync(string name)
    {
        var path = Path.Combine(AppHostProcess.RepositoryRoot, "artifacts", "screenshots", $"{name}.png");
        await page.ScreenshotAsync(new PageScreenshotOptions { Path = path });
    }
}

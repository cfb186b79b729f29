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

    /// <summary>The time to wait for a menu to close before the click on its item is considered lost, in milliseconds.</summary>
    private const float MenuTimeoutMilliseconds = 3_000;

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

    /// <summary>Locates a resource's row in the resource list.</summary>
    public ILocator Row(string resource) => ResourceLink(resource).Locator("..");

    /// <summary>Locates a resource's link. The list can also have a telemetry source with the same name, which has no depth.</summary>
    private ILocator ResourceLink(string resource) =>
        page.GetByRole(AriaRole.Link, Named(resource)).And(page.Locator("[data-resource-depth]"));

    /// <summary>Locates a resource's state indicator, which is a colored dot with the state in its tooltip.</summary>
    private ILocator State(string resource) => Row(resource).Locator(".resource-row-meta-state");

    /// <summary>Locates a resource's state indicator if it shows the specified state.</summary>
    public ILocator InState(string resource, string state) => State(resource).And(page.Locator($"[data-tooltip='{state}']"));

    /// <summary>Locates a resource's state indicator if it shows any state except the specified one.</summary>
    public ILocator NotInState(string resource, string state) => State(resource).And(page.Locator($":not([data-tooltip='{state}'])"));

    /// <summary>Waits until a resource has exactly the specified state. For example, "Running (Degraded)" isn't "Running".</summary>
    public Task ExpectStateAsync(string resource, string state) =>
        Assertions.Expect(State(resource)).ToHaveAttributeAsync("data-tooltip", state);

    /// <summary>Locates the display text of a node's URL, which starts with the node's role.</summary>
    public ILocator Link(string node) => Row(node).Locator(".resource-row-endpoints");

    /// <summary>Locates the button of a highlighted command in a resource's row.</summary>
    public ILocator CommandButton(string resource, string command) => page.GetByRole(AriaRole.Button, Named($"{command} {resource}"));

    /// <summary>Hides a resource's children. The button for this appears only while the pointer is over the row.</summary>
    public async Task CollapseAsync(string resource)
    {
        await Row(resource).HoverAsync();
        await Row(resource).GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = "Toggle nesting" }).ClickAsync();
    }

    /// <summary>Opens a resource's overview and expands its properties, because only the first ten are shown initially.</summary>
    public async Task OpenPropertiesAsync(string resource)
    {
        await ResourceLink(resource).ClickAsync();
        await Properties.GetByRole(AriaRole.Row).First.WaitForAsync();
        var more = Properties.GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = " more" });
        if (await more.IsVisibleAsync())
        {
            await more.ClickAsync();
        }
    }

    /// <summary>Locates the name of a property in a resource's overview.</summary>
    public ILocator Property(string name) => Properties.GetByText(name, new LocatorGetByTextOptions { Exact = true });

    private ILocator Properties => page.GetByRole(AriaRole.Region, Named("Properties"));

    /// <summary>Locates an instrument's card on the metrics page.</summary>
    public ILocator Instrument(string name) =>
        page.GetByRole(AriaRole.Link).Filter(new LocatorFilterOptions { Has = ExactText(name) });

    /// <summary>Opens an instrument's graph from the metrics page.</summary>
    public async Task OpenInstrumentAsync(string name)
    {
        await Instrument(name).ClickAsync();
        await page.GetByRole(AriaRole.Heading, Named(name)).WaitForAsync();
    }

    /// <summary>Waits until the selected instrument's graph has a line.</summary>
    /// <remarks>The page sometimes fails with an unhandled error before it draws the graph, so this method reloads it.</remarks>
    public Task ExpectGraphAsync() => RetryAsync("no-graph", _ => page.Locator(".js-plotly-plot .scatterlayer path").First
        .WaitForAsync(new LocatorWaitForOptions { State = WaitForSelectorState.Attached, Timeout = ClickTimeoutMilliseconds }));

    /// <summary>Locates a tag value in the filters of the selected instrument.</summary>
    public ILocator MetricFilter(string value) => page.GetByRole(AriaRole.Tabpanel)
        .GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = value, Exact = true });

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

            await page.GetByRole(AriaRole.Button, Named($"Actions for {resource}"))
                .ClickAsync(new LocatorClickOptions { Timeout = ClickTimeoutMilliseconds });
            if (isNested)
            {
                await MenuItem("Commands").HoverAsync(new LocatorHoverOptions { Timeout = ClickTimeoutMilliseconds });
            }

            await ClickMenuItemAsync(command);
            await effect.WaitForAsync(new LocatorWaitForOptions { Timeout = ClickTimeoutMilliseconds });
        });

    /// <summary>Clicks an item in the open menu and retries until the menu closes.</summary>
    /// <remarks>The dashboard recreates the items of an open menu several times per second and ignores a click on an old item.</remarks>
    private async Task ClickMenuItemAsync(string name)
    {
        var closed = new LocatorWaitForOptions { State = WaitForSelectorState.Hidden, Timeout = MenuTimeoutMilliseconds };
        for (var attempt = 1; ; attempt++)
        {
            await MenuItem(name).ClickAsync(new LocatorClickOptions { Timeout = ClickTimeoutMilliseconds });
            try
            {
                await MenuItem(name).WaitForAsync(closed);
                return;
            }
            catch (TimeoutException) when (attempt < MaxClicks)
            {
                // The menu is still open, so the click was lost.
            }
        }
    }

    private ILocator MenuItem(string name) => page.GetByRole(AriaRole.Menuitem, Named(name));

    private ILocator ExactText(string text) => page.GetByText(text, new PageGetByTextOptions { Exact = true });

    private static PageGetByRoleOptions Named(string name) => new() { Name = name, Exact = true };

    /// <summary>Gets the Yes button in a command's confirmation dialog.</summary>
    public ILocator Yes => page.GetByRole(AriaRole.Button, Named("Yes"));

    private ILocator Spans => page.GetByRole(AriaRole.Region, new PageGetByRoleOptions { Name = "Trace detail" }).GetByRole(AriaRole.Row);

    /// <summary>Locates the row of an attribute in the details of the selected span.</summary>
    public ILocator SpanAttribute(string name) => page.GetByRole(AriaRole.Row, new PageGetByRoleOptions { Name = name });

    /// <summary>Waits until the selected trace has exactly one span with the specified name and resource.</summary>
    /// <remarks>The dashboard can miss spans that arrive while it opens a trace, so this method reloads the page and retries.</remarks>
    public async Task ExpectSpanAsync(string name, string resource)
    {
        var span = Spans.Filter(new LocatorFilterOptions { HasText = name })
            .Filter(new LocatorFilterOptions { Has = ExactText(resource) });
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

using System.Collections.Concurrent;
using Deque.AxeCore.Commons;
using Microsoft.Playwright;

namespace AppHost.Tests;

/// <summary>Runs the locally installed Chromium in headless mode. Playwright provides the driver and doesn't download a browser.</summary>
public sealed class Browser : IAsyncDisposable
{
    /// <summary>Runs all default axe rules, and describes each element that violates one.</summary>
    private const string ScanScript = """
        async () => (await axe.run({ preload: false, resultTypes: ['violations'] })).violations
          .flatMap(rule => rule.nodes.map(node => `${rule.id} at ${node.target}: ${node.failureSummary}`))
        """;

    private readonly IPlaywright _playwright;
    private readonly IBrowser _browser;
    private readonly ConcurrentQueue<(string Address, string Text, bool IsUncaught)> _errors = new();
    private IPage? _page;

    private Browser(IPlaywright playwright, IBrowser browser)
    {
        _playwright = playwright;
        _browser = browser;
    }

    /// <summary>The timeout for page actions and assertions, in milliseconds. A failover takes a few seconds on a busy machine.</summary>
    private const float TimeoutMilliseconds = 30_000;

    /// <summary>Gets the uncaught script errors of the current page.</summary>
    public IEnumerable<string> ScriptErrors => _errors.Where(one => one.IsUncaught && one.Address == _page?.Url).Select(one => one.Text);

    public static async Task<Browser> StartAsync()
    {
        Assertions.SetDefaultExpectTimeout(TimeoutMilliseconds);
        var playwright = await Playwright.CreateAsync();
        var browser = await playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions
        {
            ExecutablePath = FindChromium(),
            Args =
            [
                "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run",
                "--disable-background-networking", "--disable-component-update", "--disable-sync",
            ],
        });
        return new Browser(playwright, browser);
    }

    /// <summary>
    /// Navigates the shared tab to an address. The tab is reused because opening one takes seconds and the dashboard renders every update
    /// in each tab.
    /// </summary>
    public async Task<IPage> OpenAsync(Uri address)
    {
        _page ??= await NewPageAsync();
        _errors.Clear();
        await _page.GotoAsync(address.AbsoluteUri);
        return _page;
    }

    /// <summary>
    /// Verifies that the current page has had no script or console errors, and that it passes an accessibility scan in both color schemes.
    /// </summary>
    public async Task AssertNoErrorsOrViolationsAsync()
    {
        var page = _page ?? throw new InvalidOperationException("No page is open.");
        var problems = new List<string>();
        await page.EvaluateAsync(new BundledAxeScriptProvider().GetScript());
        foreach (var scheme in (ColorScheme[])[ColorScheme.Dark, ColorScheme.Light])
        {
            await page.EmulateMediaAsync(new PageEmulateMediaOptions { ColorScheme = scheme });
            problems.AddRange((await page.EvaluateAsync<string[]>(ScanScript)).Select(violation => $"{scheme}: {violation}"));
        }

        problems.AddRange(_errors.Where(one => one.Address == page.Url).Select(one => one.Text));
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }

    public async ValueTask DisposeAsync()
    {
        await _browser.DisposeAsync();
        _playwright.Dispose();
    }

    private async Task<IPage> NewPageAsync()
    {
        var page = await _browser.NewPageAsync(new BrowserNewPageOptions
        {
            ViewportSize = new ViewportSize { Width = 1600, Height = 1000 },
            ReducedMotion = ReducedMotion.Reduce,
        });
        page.SetDefaultTimeout(TimeoutMilliseconds);
        page.PageError += (_, error) => _errors.Enqueue((page.Url, error, IsUncaught: true));
        page.Console += (_, message) =>
        {
            if (message.Type == "error")
            {
                _errors.Enqueue((page.Url, $"{message.Text} ({message.Location})", IsUncaught: false));
            }
        };

        // Clear browser storage so that collapsed rows and selected resources don't carry over to the next test.
        await page.AddInitScriptAsync("sessionStorage.clear(); localStorage.clear();");
        return page;
    }

    public static string FindChromium() =>
        new[] { "/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome" }.FirstOrDefault(File.Exists)
        ?? throw new InvalidOperationException("Chromium wasn't found. Run 'apt-get install chromium' or ./test to install it.");
}

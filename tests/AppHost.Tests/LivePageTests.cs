using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AppHost.Tests;

[Collection(SharedRunDefinition.Name)]
public sealed class LivePageTests(SharedRun run)
{
    [Fact]
    public async Task The_page_draws_every_topology_and_runs_a_command_by_keyboard()
    {
        var page = await OpenAsync(run.AppHost, run.Browser);
        await Expect(page.Locator("[data-topology=cluster] .slots li:not(.error)").Nth(2)).ToBeVisibleAsync();
        await Expect(page.Locator("[data-topology=raft] .node.primary")).ToContainTextAsync("commit");
        await Expect(page.Locator("[data-node=sentinel-sentinel-1]")).ToContainTextAsync("sees sentinel-");
        await Expect(page.Locator("[data-node=sentinel-sentinel-1] .name")).ToHaveTextAsync("sentinel-sentinel-1");
        var spare = await page.Locator("[data-node=cluster-8]").BoundingBoxAsync();
        Assert.True(spare!.Y + spare.Height <= (await page.Locator("[data-topology=cluster] .slots").BoundingBoxAsync())!.Y);
        await Expect(page.Locator("[value=wait]")).ToHaveAccessibleDescriptionAsync(await page.InnerTextAsync("#wait-help:visible"));
        await run.Browser.AssertNoErrorsOrViolationsAsync();

        var node = page.Locator("[data-node=master-replica-3]");
        await node.PressAsync("Enter");
        await page.Locator("[data-command=add-latency] > button").PressAsync("Enter");
        await page.GetByLabel("Delay in milliseconds").FillAsync("7");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator(".result.success")).ToContainTextAsync("7 ms");
        await Expect(node.Locator(".badge")).ToHaveTextAsync("latency");

        await page.Locator("[data-command=heal] > button").PressAsync("Enter");
        await page.Keyboard.PressAsync("Escape");
        await Expect(node.Locator(".badge")).ToBeHiddenAsync();
        await Expect(node).ToBeFocusedAsync();

        // The error message repeats the input, which must stay text.
        await page.ClickAsync("[data-topology=sentinel] h2 button");
        await page.ClickAsync("[data-command=split] > button");
        await page.GetByLabel("Nodes on one side").FillAsync("<b>x</b>");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator(".result.error")).ToContainTextAsync("no node '<b>x</b>'");
        await run.Browser.AssertNoErrorsOrViolationsAsync();

        // Without this element, the next update fails. The sentinels' messages change the offsets every few seconds.
        await page.EvaluateAsync("document.getElementById('topologies').remove()");
        await Expect(page.Locator("#page-error")).ToContainTextAsync("script error");
        await Expect(page.Locator("#offline")).ToBeHiddenAsync();
        Assert.NotEmpty(run.Browser.ScriptErrors);
    }

    [Theory]
    [InlineData("passed", 12, 0, 1, 500, "success")]
    [InlineData("passed", 12, 1, 0, 500, "affected")]
    [InlineData("passed", 12, 0, 1, 1000, "affected")]
    [InlineData("passed", 12, 0, 5, 500, "affected")]
    [InlineData("passed", 0, 0, 0, 0, "neutral")]
    [InlineData("inconclusive", 12, 0, 1, 500, "neutral")]
    public async Task A_compared_app_is_green_only_if_it_passed_and_its_users_barely_noticed(
        string outcome, int sent, int failed, int slow, int maxMilliseconds, string tone)
    {
        var page = await OpenAsync(run.AppHost, run.Browser);

        var classes = await page.EvaluateAsync<string>(
            """
            async ({ outcome, ...counts }) => {
              const { drawComparison } = await import('./drill-comparison.js');
              const impact = { isAffected: true, summary: [], faultSeconds: 5, seconds: 12, requests: [{ ...counts, points: [] }] };
              const results = [{ resource: 'after', scenario: 'outage', outcome, findings: [], impact }];
              const report = { scenarios: [{ name: 'outage' }], results, causes: [] };
              return drawComparison({ original: 'before', changed: 'after' }, report).querySelector('.comparison-result').className;
            }
            """,
            new { outcome, sent, failed, slow, maxMilliseconds });

        Assert.Equal($"comparison-result {tone}", classes);
    }

    [Theory]
    [InlineData("failed", "Handled 0 of 3 scenarios, Handled 2 of 3 scenarios")]
    [InlineData("running", "")]
    public async Task A_finished_comparison_counts_the_green_results_of_each_app(string outcome, string expected)
    {
        var page = await OpenAsync(run.AppHost, run.Browser);

        var counts = await page.EvaluateAsync<string>(
            """
            async outcome => {
              const { drawComparison } = await import('./drill-comparison.js');
              const scenarios = [{ name: 'a' }, { name: 'b' }, { name: 'c' }, { name: 'd', skipReason: 'It needs replicas.' }];
              const resultsOf = (resource, maxMilliseconds) => ['passed', 'inconclusive', 'passed'].map(outcome => ({
                resource, outcome, findings: [], impact: { isAffected: true, requests: [{ sent: 9, failed: 0, slow: 1, maxMilliseconds }] },
              }));
              const results = [...resultsOf('before', 5000), ...resultsOf('after', 500)];
              const table = drawComparison({ original: 'before', changed: 'after' }, { outcome, scenarios, results, causes: [] });
              return [...table.querySelectorAll('.comparison-count')].map(count => count.textContent).join(', ');
            }
            """,
            outcome);

        Assert.Equal(expected, counts);
    }

    [Fact]
    public async Task A_compared_finding_shows_its_cause_and_its_first_evidence_as_text()
    {
        var page = await OpenAsync(run.AppHost, run.Browser);

        var explanation = await page.EvaluateAsync<string>(
            """
            async () => {
              const { drawComparison } = await import('./drill-comparison.js');
              const findings = [{ state: 'stuck', evidence: ['GET /<b> timed out.', 'The health check failed.'] }];
              const results = [{ resource: 'before', scenario: 'outage', outcome: 'failed', cause: 'c', findings }];
              const report = { scenarios: [{ name: 'outage' }], results, causes: [{ id: 'c', title: 'The client hangs.' }] };
              return drawComparison({ original: 'before', changed: 'after' }, report).querySelector('td p:last-child').textContent;
            }
            """);

        Assert.Equal("The client hangs. GET /<b> timed out.", explanation);
    }

    /// <summary>Opens the address that the AppHost prints.</summary>
    internal static Task<IPage> OpenAsync(AppHostProcess appHost, Browser browser) => browser.OpenAsync(new Uri(
        appHost.Output.Split('\n').Single(line => line.StartsWith("Live view: ", StringComparison.Ordinal)).Split(' ')[^1]));
}

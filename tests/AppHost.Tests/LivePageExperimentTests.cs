using TestServers;
using static Microsoft.Playwright.Assertions;

namespace AppHost.Tests;

/// <summary>Tests the experiment on its own application, because it changes the master of every topology.</summary>
[Trait("Duration", "Long")]
public sealed class LivePageExperimentTests
{
    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task One_click_shows_that_only_Raft_keeps_every_write_when_the_primary_is_partitioned()
    {
        await using var appHost = await AppHostProcess.StartAsync("--Topologies:Defaults:Runtime=Process");
        await using var browser = await Browser.StartAsync();
        var page = await LivePageTests.OpenAsync(appHost, browser);
        await Expect(page.Locator("#topologies .pill.success")).ToHaveCountAsync(4);
        await Expect(page.Locator("#experiment-skips")).ToBeEmptyAsync();

        await page.SetViewportSizeAsync(1366, 768);
        await page.ClickAsync("#run");
        await Expect(page.Locator(".lane .mark").First).ToBeAttachedAsync();
        await page.ReloadAsync();
        await Expect(page.Locator(".lane .mark").First).ToBeAttachedAsync();
        await page.EvaluateAsync("document.getElementById('topologies').scrollIntoView()");

        // Wait on the whole section, so that the failure message includes each topology's error.
        await Expect(page.Locator("#experiment")).ToContainTextAsync("raft lost none", new() { Timeout = 90_000 });
        await Expect(page.Locator("#verdict.error")).ToContainTextAsync("raft lost none");
        await Expect(page.Locator("#verdict")).ToContainTextAsync("3 of 4");
        await Expect(page.Locator(".lane .outcome.lost")).ToHaveCountAsync(3);
        await Expect(page.Locator(".outcome-pill.error")).ToHaveCountAsync(3);
        await Expect(page.Locator(".outcome-pill.success")).ToHaveTextAsync("0 lost");
        await Expect(page.Locator(".lane").Last).ToBeInViewportAsync(new() { Ratio = 1 });
        await Expect(page.Locator("[data-result=sentinel]")).ToContainTextAsync("other nodes promoted");
        await Expect(page.Locator("#topologies .pill.success")).ToHaveCountAsync(4);
        await browser.AssertNoErrorsOrViolationsAsync();

        appHost.Signal(Signals.Terminate);
        await Expect(page.Locator("#offline")).ToContainTextAsync("The AppHost has stopped");
        Assert.Equal(0, await appHost.WaitForExitAsync());
        Assert.Empty(browser.ScriptErrors);
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task Skips_and_risks_are_announced_before_the_click_and_skips_are_named_in_the_verdict()
    {
        await using var appHost = await AppHostProcess.StartAsync(
            "--Topologies:Defaults:Runtime=Process",
            "--Topologies:sentinel:FaultInjection=false",
            "--Topologies:cluster:Configuration:appendonly=no");
        await using var browser = await Browser.StartAsync();
        var page = await LivePageTests.OpenAsync(appHost, browser);
        var preview = page.Locator("#experiment-skips");
        await Expect(page.Locator("#topologies .pill.success")).ToHaveCountAsync(4);
        await Expect(preview).ToContainTextAsync("will skip 1 topology");
        await Expect(preview.Locator("[data-skip=sentinel]")).ToContainTextAsync("fault injection is off");

        // Killing a node doesn't need the relay.
        await page.SelectOptionAsync("[name=fault]", "kill");
        await Expect(preview).ToBeEmptyAsync();
        await Expect(page.Locator("#experiment-risks li")).ToHaveAttributeAsync("data-risk", "cluster");
        await Expect(page.Locator("#experiment-risks li")).ToContainTextAsync("appendonly");

        // A dropped reply loses no writes, so only the skip keeps the verdict from being a pass.
        await page.SelectOptionAsync("[name=fault]", "dropReply");
        await Expect(page.Locator("#experiment-risks")).ToBeEmptyAsync();
        var reason = await preview.Locator("[data-skip=sentinel] span").InnerTextAsync();
        await page.ClickAsync("#run");

        await Expect(page.Locator("#verdict.warning strong")).ToContainTextAsync("Not tested: sentinel.", new() { Timeout = 60_000 });
        await Expect(page.Locator(".outcome-pill")).ToHaveTextAsync(["0 lost", "0 lost", "0 lost"]);
        await Expect(page.Locator("#verdict .icon-warning")).ToBeVisibleAsync();
        await Expect(page.Locator("[data-result=sentinel] td")).ToHaveTextAsync($"Skipped. {reason}");
        await browser.AssertNoErrorsOrViolationsAsync();
    }
}

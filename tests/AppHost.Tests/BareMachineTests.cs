using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using TestServers;

namespace AppHost.Tests;

/// <summary>Tests the application on a machine that has the .NET SDK but no Redis, container engine or apt.</summary>
[Trait("Duration", "Long")]
public sealed partial class BareMachineTests
{
    private static readonly string[] Missing = ["redis-", "valkey-", "docker", "podman", "apt", "sudo"];

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task Without_Redis_three_topologies_run_on_RaftNode_and_the_others_report_what_is_missing()
    {
        using var programs = new TemporaryDirectory();
        LinkOtherPrograms(programs.Path);
        await using var run = AppHostProcess.BeginWithPath(programs.Path, "--Redis:NearCache=off");

        await run.WaitForLineAsync(ReadyLine());

        // The terminal, the API and the dashboard all give the same cause.
        var cause = NotStartedLine().Match(run.Output).Groups["cause"].Value;
        Assert.Contains("redis-server", cause, StringComparison.Ordinal);
        using var api = run.CreateApiClient();
        foreach (var route in (string[])["cache", "master-replica/cache", "raft/cache", "raft-node/cache"])
        {
            await Eventually.Is(() => WritesAndReadsAsync(api, route), WaitTimeout);
        }

        foreach (var route in (string[])["sentinel/cache?key=a", "sentinel/near-cache?key=a", "cluster/nodes", "fillcluster"])
        {
            using var response = await api.GetAsync(route);
            Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
            Assert.Contains(cause, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        // The near cache is disabled, so it reports no statistics. This shows that the AppHost passed the setting to the API.
        Assert.Null(JsonNode.Parse(await api.GetStringAsync("raft-node/near-cache?key=a"))!["statistics"]);

        await using var browser = await Browser.StartAsync();
        var dashboard = await DashboardPage.OpenAsync(browser, run.DashboardLogin);
        await Assertions.Expect(dashboard.Row("cluster")).ToContainTextAsync(cause);
        await dashboard.ScreenshotAsync("bare-machine");
    }

    private static async Task<bool> WritesAndReadsAsync(HttpClient api, string route)
    {
        using var written = await api.PostAsJsonAsync(route, new { key = "a", value = route });
        return (string?)JsonNode.Parse(await api.GetStringAsync($"{route}?key=a"))!["value"] == route;
    }

    private static void LinkOtherPrograms(string folder)
    {
        var programs = Environment.GetEnvironmentVariable("PATH")!.Split(':').Where(Directory.Exists)
            .SelectMany(path => new DirectoryInfo(path).EnumerateFiles())
            .Where(program => !Missing.Any(name => program.Name.StartsWith(name, StringComparison.Ordinal)));
        foreach (var program in programs.DistinctBy(program => program.Name))
        {
            File.CreateSymbolicLink(Path.Combine(folder, program.Name), program.FullName);
        }
    }

    [GeneratedRegex(@"^Not started: sentinel, cluster\. (?<cause>.+)\.$", RegexOptions.Multiline, matchTimeoutMilliseconds: 5000)]
    private static partial Regex NotStartedLine();

    [GeneratedRegex("^Ready: master-replica, raft, raft-node ", RegexOptions.None, matchTimeoutMilliseconds: 5000)]
    private static partial Regex ReadyLine();
}

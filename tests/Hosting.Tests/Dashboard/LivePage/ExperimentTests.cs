using System.Net;
using RedisTopologies;
using RedisTopologies.Hosting;
using RedisTopologies.Hosting.Dashboard.LivePage;
using RedisTopologies.Hosting.Model.Configuration;
using TestServers;

namespace Hosting.Tests.Dashboard.LivePage;

public sealed class ExperimentTests(SharedLivePage shared) : IClassFixture<SharedLivePage>
{
    private const string Route = "/api/experiment";

    private static readonly string[] Nodes = ["cache-1", "cache-2"];

    private LivePageClient Page => shared.Page;

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"fault":"flood","remedies":[]}""")]
    [InlineData("""{"fault":7,"remedies":[]}""")]
    [InlineData("""{"fault":"kill, dropReply","remedies":[]}""")]
    [InlineData("""{"fault":"kill","remedies":null}""")]
    public async Task An_invalid_plan_is_rejected(string plan)
    {
        using var content = new StringContent(plan);

        using var response = await Page.Http.PostAsync(new Uri(Route, UriKind.Relative), content);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Closing_the_page_cancels_the_experiment_and_undoes_its_changes()
    {
        var plan = new ExperimentPlan(ExperimentFault.Partition, [Remedy.MinReplicas]);
        await Task.WhenAll(Nodes.Select(node => shared.Application.RunAsync(node, "CONFIG", "SET", "min-replicas-max-lag", "7")));
        await shared.Application.RunAsync("cache-1", "SET", "own", "data");
        using var started = await Page.PostAsync(Route, plan);
        using var second = await Page.PostAsync(Route, plan);
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.Conflict), (started.StatusCode, second.StatusCode));

        var running = await Page.WaitForAsync<ExperimentView>("experiment", one => one.Topologies[1].Runs[1].Target is not null);
        Assert.Contains("no-such-server", running.Topologies[0].Explanation);
        Assert.Empty(await Page.WaitForAsync<Dictionary<ExperimentFault, SkippedTopology[]>>("skips", _ => true));
        Assert.NotEqual(0, running.Topologies[1].Runs[0].Count(WriteOutcome.Lost));
        Assert.Equal($"1 {MinReplicas.DefaultMaxLagSeconds}, 2 keys", await DescribeAsync("cache-2"));
        Assert.Throws<DistributedApplicationException>(
            () => shared.Application.Services.Running("cache").Services.Leases.ThrowIfBusy(Operation.Resize, "cache"));

        await Eventually.Is(
            async () => await Task.WhenAll(Nodes.Select(DescribeAsync)) is ["0 7, 1 keys", "0 7, 1 keys"], TimeSpan.FromSeconds(30));
        var last = await Page.WaitForAsync<ExperimentView>("experiment", one => one.State == ExperimentState.Canceled);
        Assert.Equal([RunState.Completed, RunState.Canceled], last.Topologies[1].Runs.Select(run => run.State));
        await Page.WaitForTopologyAsync(topology => topology.Status == "Healthy");
    }

    [Fact]
    public async Task The_preview_follows_the_state_of_the_topologies_and_matches_the_experiment()
    {
        var healthy = await WaitForSkipsAsync(skips => skips is [{ Name: "broken" }]);
        Assert.Contains("no-such-server", healthy[0].Reason);

        await Page.RunAsync("cache-2", "add-latency", new { milliseconds = "1" });
        var preview = await WaitForSkipsAsync(skips => skips.Length == 2);
        Assert.Equal(new SkippedTopology("cache", "It already has an injected fault. Heal it first."), preview[1]);

        using var started = await Page.PostAsync(Route, new ExperimentPlan(ExperimentFault.Kill, []));
        var result = await Page.WaitForAsync<ExperimentView>("experiment", one => one.State == ExperimentState.Completed);
        await Page.RunAsync("cache-2", "heal");
        Assert.Equal(preview, result.Topologies.Select(row => new SkippedTopology(row.Name, row.Explanation!)));
        Assert.Equal(Severity.Warning, result.Headline!.Severity);
        Message.Names(result.Headline.Text, "Nothing was tested", "broken", "cache");
        await WaitForSkipsAsync(skips => skips is [{ Name: "broken" }]);
    }

    [Fact]
    public async Task A_kill_is_announced_as_a_risk_while_a_node_has_no_append_only_file()
    {
        Task<Dictionary<ExperimentFault, DataRisk[]>> WaitForRisksAsync(int count) =>
            Page.WaitForAsync<Dictionary<ExperimentFault, DataRisk[]>>(
                "risks", all => all.TryGetValue(ExperimentFault.Kill, out var risks) && risks.Length == count);

        await shared.Application.RunAsync("cache-2", "CONFIG", "SET", "appendonly", "no");
        var risks = await WaitForRisksAsync(1);
        await shared.Application.RunAsync("cache-2", "CONFIG", "SET", "appendonly", "yes");

        Assert.Equal([ExperimentFault.KillWithLag, ExperimentFault.Kill], risks.Keys.Order());
        Assert.All(risks.Values, list => Assert.Equal("cache", Assert.Single(list).Name));
        await WaitForRisksAsync(0);
    }

    private async Task<SkippedTopology[]> WaitForSkipsAsync(Func<SkippedTopology[], bool> condition) =>
        (await Page.WaitForAsync<Dictionary<ExperimentFault, SkippedTopology[]>>(
            "skips", all => all.TryGetValue(ExperimentFault.Kill, out var skips) && condition(skips)))[ExperimentFault.Kill];

    /// <summary>Returns a node's two <c>min-replicas</c> settings and its number of keys.</summary>
    private async Task<string> DescribeAsync(string node)
    {
        var settings = (await shared.Application.RunAsync(node, "CONFIG", "GET", "min-replicas-*")).AsMap();
        var keys = (await shared.Application.RunAsync(node, "DBSIZE")).AsInt64();
        return $"{settings["min-replicas-to-write"].AsString()} {settings["min-replicas-max-lag"].AsString()}, {keys} keys";
    }
}

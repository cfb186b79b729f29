using System.Diagnostics;
using System.Text.Json.Nodes;
using Microsoft.Playwright;
using TestServers;

namespace AppHost.Tests;

/// <summary>Tests the dashboard in a real browser.</summary>
[Collection(SharedRunDefinition.Name)]
public sealed class DashboardTests(SharedRun run)
{
    private static readonly string[] Resources =
    [
        "master-replica", "master-replica-1", "master-replica-2", "master-replica-3",
        "sentinel", "sentinel-1", "sentinel-2", "sentinel-3", "sentinel-sentinel-1", "sentinel-sentinel-2", "sentinel-sentinel-3",
        "cluster", "cluster-1", "cluster-2", "cluster-3", "cluster-4", "cluster-5", "cluster-6",
        "raft", "raft-1", "raft-2", "raft-3",
        "raft-node", "raft-node-1",
        "api",
    ];

    private const string RaftNode = "raft-node-1";

    private static readonly string[] SentinelDataNodes = ["sentinel-1", "sentinel-2", "sentinel-3"];

    private static readonly string[] RaftNodes = ["raft-1", "raft-2", "raft-3"];

    [Fact]
    public async Task All_topologies_and_nodes_are_shown_as_running()
    {
        var dashboard = await DashboardPage.OpenAsync(run.Browser, run.AppHost.DashboardLogin);

        foreach (var resource in Resources)
        {
            await dashboard.ExpectStateAsync(resource, "Running");
        }

        await dashboard.ScreenshotAsync("resources");
    }

    [Fact]
    public async Task No_certificate_error_is_shown()
    {
        var dashboard = await DashboardPage.OpenAsync(run.Browser, run.AppHost.DashboardLogin);

        await dashboard.ExpectStateAsync("api", "Running");
        await Assertions.Expect(dashboard.Page.GetByText("No trusted development certificate")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task Collapsing_a_topology_hides_its_nodes()
    {
        var dashboard = await DashboardPage.OpenAsync(run.Browser, run.AppHost.DashboardLogin);
        await Assertions.Expect(dashboard.Row("cluster-1")).ToBeVisibleAsync();

        await dashboard.CollapseAsync("cluster");

        await Assertions.Expect(dashboard.Row("cluster-1")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task The_console_page_shows_the_output_of_a_node()
    {
        var dashboard = await OpenAsync("/consolelogs/resource/cluster-1");

        await Assertions.Expect(dashboard.Page.GetByText("Ready to accept connections")).ToBeVisibleAsync();
        await dashboard.ScreenshotAsync("console");
    }

    [Theory]
    [NightlyData("master-replica")]
    [NightlyData("sentinel")]
    [InlineData("cluster")]
    [NightlyData("raft")]
    [InlineData("raft-node")]
    [Trait("Duration", "Long")]
    public async Task A_request_trace_shows_the_command_and_the_node_that_served_it(string mode)
    {
        using var api = run.AppHost.CreateApiClient();
        var (trace, response) = await WriteInTraceAsync(api, $"{mode}/cache");

        var dashboard = await DashboardPage.OpenTraceAsync(run.Browser, run.AppHost.DashboardLogin, trace);
        await dashboard.ExpectSpanAsync("POST /{mode}/cache", "api");
        await dashboard.OpenSpanAsync("SET", detail: dashboard.SpanAttribute("db.operation.name"));

        var port = ((string)response["servedBy"]!).Split(':')[^1];
        await Assertions.Expect(dashboard.SpanAttribute("network.peer.port")).ToContainTextAsync(port);
        await dashboard.ScreenshotAsync($"trace-{mode}");
    }

    [Fact]
    public async Task Request_and_command_metrics_are_shown()
    {
        using var api = run.AppHost.CreateApiClient();
        using var written = await api.PostAsJsonAsync("cluster/cache", new { key = "measured", value = "twice" });
        var dashboard = await OpenAsync("/metrics/resource/api");

        await Assertions.Expect(dashboard.Instrument("http.server.request.duration")).ToBeVisibleAsync();
        await dashboard.OpenInstrumentAsync("db.client.operation.duration");
        await dashboard.ExpectGraphAsync();
        await dashboard.ScreenshotAsync("metrics");
    }

    [Theory]
    [InlineData("sentinel", "Topology", "Keys", "Memory", "Operations per second")]
    [InlineData("raft-1", "Role", "Term", "Commit index", "Keys")]
    public async Task The_overview_shows_the_key_properties_of_a_resource(string resource, params string[] names)
    {
        var dashboard = await DashboardPage.OpenAsync(run.Browser, run.AppHost.DashboardLogin);
        await dashboard.OpenPropertiesAsync(resource);
        foreach (var name in names)
        {
            await Assertions.Expect(dashboard.Property(name)).ToBeVisibleAsync();
        }
    }

    [Fact]
    public async Task Server_metrics_are_listed_under_the_topology_name()
    {
        var dashboard = await OpenAsync("/metrics/resource/sentinel");
        await dashboard.OpenInstrumentAsync("redis.operations");
        await Assertions.Expect(dashboard.Page.GetByText("processed per second")).ToBeVisibleAsync();
        await Assertions.Expect(dashboard.MetricFilter("sentinel-3")).ToBeVisibleAsync();
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task RaftNode_exports_its_own_metrics()
    {
        using var api = run.AppHost.CreateApiClient();
        using var written = await api.PostAsJsonAsync("raft-node/cache", new { key = "measured", value = "twice" });
        using var read = await api.GetAsync("raft-node/cache?key=measured");
        Assert.Equal("twice", (string)JsonNode.Parse(await read.Content.ReadAsStringAsync())!["value"]!);
        var dashboard = await OpenAsync($"/metrics/resource/{RaftNode}");
        await dashboard.OpenInstrumentAsync("raftnode.commands");

        await Assertions.Expect(dashboard.Page.GetByText("calls, by command").First).ToBeVisibleAsync();
        await dashboard.ExpectGraphAsync();
        await dashboard.ScreenshotAsync("raftnode-metrics");
    }

    [Fact]
    public async Task RaftNode_adds_its_span_to_a_request_trace()
    {
        using var api = run.AppHost.CreateApiClient();
        var (trace, _) = await WriteInTraceAsync(api, "raft-node/cache");

        var dashboard = await DashboardPage.OpenTraceAsync(run.Browser, run.AppHost.DashboardLogin, trace);
        await dashboard.OpenSpanAsync(RaftNode, detail: dashboard.SpanAttribute("raftnode.client.id"));

        await dashboard.ScreenshotAsync("raftnode-trace");
    }

    [Fact]
    public async Task A_write_trace_has_an_append_span_for_every_Raft_node()
    {
        using var api = run.AppHost.CreateApiClient();
        var (trace, _) = await WriteInTraceAsync(api, "raft/cache");

        var dashboard = await DashboardPage.OpenTraceAsync(run.Browser, run.AppHost.DashboardLogin, trace);

        await dashboard.ExpectSpanAsync("POST /{mode}/cache", "api");
        foreach (var node in RaftNodes)
        {
            await dashboard.ExpectSpanAsync("append", node);
        }

        await dashboard.ScreenshotAsync("raft-trace");
    }

    [Fact]
    public async Task RaftNode_writes_console_logs_and_structured_logs()
    {
        var dashboard = await OpenAsync($"/consolelogs/resource/{RaftNode}");
        await Assertions.Expect(dashboard.Page.GetByText("Ready to accept connections").First).ToBeVisibleAsync();
        await dashboard.ScreenshotAsync("raftnode-console");

        await dashboard.GoAsync($"/structuredlogs/resource/{RaftNode}");
        await Assertions.Expect(dashboard.Page.GetByText("Ready to accept connections").First).ToBeVisibleAsync();
        await dashboard.ScreenshotAsync("raftnode-structured-logs");
    }

    [Fact]
    public async Task The_fail_over_button_moves_the_master_and_the_page_shows_it()
    {
        var dashboard = await DashboardPage.OpenAsync(run.Browser, run.AppHost.DashboardLogin);
        var before = await MasterAsync(dashboard);

        await dashboard.CommandButton("sentinel", "Fail over").ClickAsync();

        await Assertions.Expect(dashboard.Link(before)).ToContainTextAsync("replica");
        Assert.NotEqual(before, await MasterAsync(dashboard));
        await Assertions.Expect(dashboard.Page.GetByText("failover completed")).ToBeVisibleAsync();
        await dashboard.ScreenshotAsync("failed-over");
    }

    [Fact]
    public async Task A_killed_master_comes_back_as_a_replica_and_the_page_shows_it()
    {
        var dashboard = await DashboardPage.OpenAsync(run.Browser, run.AppHost.DashboardLogin);
        var killed = await MasterAsync(dashboard);

        await dashboard.RunCommandAsync(killed, "Kill", effect: dashboard.Yes, isNested: true);
        await dashboard.Yes.ClickAsync();

        await Assertions.Expect(dashboard.NotInState(killed, "Running")).ToBeAttachedAsync();
        await Eventually.Is(async () => await MasterAsync(dashboard) != killed, TimeSpan.FromSeconds(30));
        await dashboard.ScreenshotAsync("killed");

        await dashboard.RunCommandAsync(killed, "Start", effect: dashboard.InState(killed, "Running"));

        await Assertions.Expect(dashboard.Link(killed)).ToContainTextAsync("replica");
        await dashboard.ExpectStateAsync(killed, "Running");
        await dashboard.ExpectStateAsync("sentinel", "Running");
    }

    [Fact]
    public async Task The_live_page_links_a_failover_to_its_trace_and_so_do_the_logs()
    {
        var live = await LivePageTests.OpenAsync(run.AppHost, run.Browser);
        await live.ClickAsync("[data-topology=master-replica] h2 button");
        await live.ClickAsync("[data-command=fail-over] > button");
        await Assertions.Expect(live.Locator(".result.success")).ToBeVisibleAsync();
        var trace = new Uri((await live.Locator("[data-topology=master-replica] .failovers a").First.GetAttributeAsync("href"))!);
        Assert.Equal(run.AppHost.DashboardLogin.Authority, trace.Authority);

        var dashboard = await DashboardPage.OpenTraceAsync(run.Browser, run.AppHost.DashboardLogin, trace.Segments[^1]);
        await dashboard.ExpectSpanAsync("planned failover to master-replica-", "master-replica");
        await dashboard.ExpectSpanAsync("promotion of master-replica-", "master-replica");
        await dashboard.ScreenshotAsync("failover-trace");

        await dashboard.GoAsync($"/structuredlogs?traceId={trace.Segments[^1]}");
        await Assertions.Expect(dashboard.Page.GetByText("from replica to primary")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task The_transfer_leader_button_moves_the_leader_and_the_page_shows_it()
    {
        var dashboard = await DashboardPage.OpenAsync(run.Browser, run.AppHost.DashboardLogin);
        var before = await LeaderAsync(dashboard);
        await dashboard.ScreenshotAsync("raft");

        await dashboard.CommandButton("raft", "Transfer leader").ClickAsync();

        await Assertions.Expect(dashboard.Link(before)).ToContainTextAsync("follower");
        Assert.NotEqual(before, await LeaderAsync(dashboard));
        await Assertions.Expect(dashboard.Page.GetByText("failover completed")).ToBeVisibleAsync();
        await dashboard.ScreenshotAsync("leader-transferred");
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_spare_node_joins_the_group_and_leaves_it_and_the_page_shows_it()
    {
        const string spare = "raft-4";
        var dashboard = await DashboardPage.OpenAsync(run.Browser, run.AppHost.DashboardLogin);
        await dashboard.ExpectStateAsync(spare, "Not started");

        await dashboard.RunCommandAsync("raft", "Add node", effect: dashboard.NotInState(spare, "Not started"), isNested: true);

        await Assertions.Expect(dashboard.Link(spare)).ToContainTextAsync("follower");
        await dashboard.ExpectStateAsync("raft", "Running");
        await dashboard.ScreenshotAsync("node-added");

        await dashboard.RunCommandAsync(spare, "Remove node", effect: dashboard.Yes, isNested: true);
        await dashboard.Yes.ClickAsync();

        await dashboard.ExpectStateAsync(spare, "Finished");
        await Assertions.Expect(dashboard.Link(spare)).Not.ToContainTextAsync("follower");
        await dashboard.ExpectStateAsync("raft", "Running");
        await dashboard.ScreenshotAsync("node-removed");
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task The_dashboard_shows_a_partitioned_leader_being_replaced_and_healed()
    {
        var dashboard = await DashboardPage.OpenAsync(run.Browser, run.AppHost.DashboardLogin);
        var cutOff = await LeaderAsync(dashboard);

        await dashboard.RunCommandAsync(cutOff, "Partition from peers", effect: dashboard.Yes, isNested: true);
        await dashboard.Yes.ClickAsync();

        await Assertions.Expect(dashboard.Link(cutOff)).ToContainTextAsync("partitioned");
        await Eventually.Is(async () => await LeaderAsync(dashboard) != cutOff, TimeSpan.FromSeconds(30));
        await dashboard.ScreenshotAsync("partitioned");

        await dashboard.RunCommandAsync(
            cutOff, "Heal", effect: dashboard.Link(cutOff).Filter(new LocatorFilterOptions { HasText = "follower" }), isNested: true);

        await dashboard.ExpectStateAsync("raft", "Running");
    }

    private Task<DashboardPage> OpenAsync(string path) => DashboardPage.OpenAsync(run.Browser, run.AppHost.DashboardLogin, path);

    /// <summary>Writes a key through the API in a new trace, and returns the trace ID and the response.</summary>
    private static async Task<(string Trace, JsonNode Answer)> WriteInTraceAsync(HttpClient api, string route)
    {
        var trace = ActivityTraceId.CreateRandom().ToHexString();
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(route, UriKind.Relative));
        request.Content = JsonContent.Create(new { key = "traced", value = "once" });
        request.Headers.Add("traceparent", $"00-{trace}-{ActivitySpanId.CreateRandom().ToHexString()}-01");
        using var response = await api.SendAsync(request);
        response.EnsureSuccessStatusCode();
        return (trace, JsonNode.Parse(await response.Content.ReadAsStringAsync())!);
    }

    private static Task<string> MasterAsync(DashboardPage dashboard) => WaitForRoleAsync(dashboard, SentinelDataNodes, "primary");

    private static Task<string> LeaderAsync(DashboardPage dashboard) => WaitForRoleAsync(dashboard, RaftNodes, "leader");

    /// <summary>
    /// Waits until the dashboard shows a node with a role, and returns its name. During a failover, the old primary's row can be updated
    /// before the new primary's row.
    /// </summary>
    private static async Task<string> WaitForRoleAsync(DashboardPage dashboard, IEnumerable<string> nodes, string role)
    {
        string? found = null;
        await Eventually.Is(async () => (found = await FindNodeByRoleAsync(dashboard, nodes, role)) is not null);
        return found!;
    }

    private static async Task<string?> FindNodeByRoleAsync(DashboardPage dashboard, IEnumerable<string> nodes, string role)
    {
        foreach (var node in nodes)
        {
            if ((await dashboard.Link(node).InnerTextAsync()).Contains(role, StringComparison.Ordinal))
            {
                return node;
            }
        }

        return null;
    }
}

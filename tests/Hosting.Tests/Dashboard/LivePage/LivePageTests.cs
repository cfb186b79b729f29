using System.Net;
using System.Net.NetworkInformation;
using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.LivePage;
using TestServers;

namespace Hosting.Tests.Dashboard.LivePage;

public sealed class LivePageTests(SharedLivePage shared) : IClassFixture<SharedLivePage>
{
    private const string Commands = "/api/resources/cache-1/commands";

    private LivePageClient Page => shared.Page;

    [Fact]
    public void The_server_listens_only_on_loopback() => Assert.Equal(
        [IPAddress.Loopback],
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()
            .Where(one => one.Port == Page.Link.Port).Select(one => one.Address));

    [Theory]
    [InlineData("Authorization", null, HttpStatusCode.Unauthorized)]
    [InlineData("Authorization", "Bearer 00000000000000000000000000000000", HttpStatusCode.Unauthorized)]
    [InlineData("Host", "other.example:{port}", HttpStatusCode.Forbidden)]
    [InlineData("Host", "localhost:{port}", HttpStatusCode.OK)]
    [InlineData("Origin", "http://127.0.0.1:1", HttpStatusCode.Forbidden)]
    [InlineData("Origin", "null", HttpStatusCode.Forbidden)]
    [InlineData("Origin", "http://127.0.0.1:{port}", HttpStatusCode.OK)]
    [InlineData("Sec-Fetch-Site", "same-site", HttpStatusCode.Forbidden)]
    [InlineData("Sec-Fetch-Site", "cross-site", HttpStatusCode.Forbidden)]
    [InlineData("Sec-Fetch-Site", "same-origin", HttpStatusCode.OK)]
    public async Task The_API_accepts_only_requests_from_the_page_itself(string header, string? value, HttpStatusCode expected)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(Page.Link, Commands));
        request.Headers.Authorization = new("Bearer", Page.Token);
        request.Headers.Remove(header);
        if (value is not null)
        {
            request.Headers.Add(header, value.Replace("{port}", $"{Page.Link.Port}", StringComparison.Ordinal));
        }

        using var response = await http.SendAsync(request);

        Assert.Equal(expected, response.StatusCode);
    }

    [Theory]
    [InlineData("document", HttpStatusCode.OK)]
    [InlineData("iframe", HttpStatusCode.Forbidden)]
    public async Task Another_site_can_link_to_the_page_but_not_embed_it(string destination, HttpStatusCode expected)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Add("Sec-Fetch-Site", "cross-site");
        http.DefaultRequestHeaders.Add("Sec-Fetch-Dest", destination);

        using var response = await http.GetAsync(Page.Link);

        Assert.Equal(expected, response.StatusCode);
        Assert.StartsWith("default-src 'none'", response.Headers.GetValues("Content-Security-Policy").Single());
        Assert.DoesNotContain(Page.Token, await response.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData("/api/resources/password/commands/start", "{}", HttpStatusCode.NotFound)]
    [InlineData($"{Commands}/repl", "{}", HttpStatusCode.Conflict)]
    [InlineData($"{Commands}/resume", "{}", HttpStatusCode.Conflict)]
    [InlineData($"{Commands}/add-latency", """{"seconds":"1"}""", HttpStatusCode.BadRequest)]
    [InlineData($"{Commands}/add-latency", "null", HttpStatusCode.BadRequest)]
    [InlineData($"{Commands}/add-latency", "{", HttpStatusCode.BadRequest)]
    [InlineData($"{Commands}/add-latency", null, HttpStatusCode.RequestEntityTooLarge)]
    public async Task An_invalid_request_gets_an_error_message(string path, string? body, HttpStatusCode expected)
    {
        using var content = new StringContent(body ?? new string(' ', LivePageServer.MaxRequestBytes + 1));

        using var response = await Page.Http.PostAsync(new Uri(path, UriKind.Relative), content);

        Assert.Equal(expected, response.StatusCode);
        Assert.StartsWith("{\"error\":", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task Streams_are_limited_and_share_the_only_connection_to_each_node()
    {
        HttpResponseMessage[] streams = [];
        await Eventually.Is(async () =>
        {
            // The server may still be closing the streams of an earlier test or attempt.
            Array.ForEach(streams, stream => stream.Dispose());
            streams = await Task.WhenAll(Enumerable.Range(0, StateFeed.MaxStreams + 1).Select(_ => Page.GetAsync("/api/state")));
            return streams.Count(stream => stream.IsSuccessStatusCode) == StateFeed.MaxStreams;
        });

        Assert.Equal(HttpStatusCode.TooManyRequests, Assert.Single(streams, stream => !stream.IsSuccessStatusCode).StatusCode);
        await Eventually.Is(async () => (await shared.Application.RunAsync("cache-2", "CLIENT", "LIST", "TYPE", "normal")).AsString()
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Count(one => one.Contains("user=default", StringComparison.Ordinal) && !one.Contains("cmd=client", StringComparison.Ordinal))
            == 1);
        Array.ForEach(streams, stream => stream.Dispose());
    }

    [Fact]
    public async Task The_state_shows_faults_on_nodes_and_links_and_two_masters()
    {
        var healthy = await Page.WaitForTopologyAsync(topology => topology.Status == "Healthy");
        Assert.Equal([("primary", null), ("replica", "cache-1")], healthy.Nodes.Select(node => (node.Role, node.Link?.Source)));

        await Page.RunAsync("cache-1", "add-replication-lag", new { milliseconds = "123" });
        await Page.WaitForTopologyAsync(topology => topology.Nodes[1].Link?.Label.StartsWith("+123 ms", StringComparison.Ordinal) == true);

        await Page.RunAsync("cache-1", "partition");
        await Page.WaitForTopologyAsync(topology => topology.Nodes[1].Link?.State == "cut");

        await shared.Application.RunAsync("cache-2", "REPLICAOF", "NO", "ONE");
        var split = await Page.WaitForTopologyAsync(topology => topology.Status == "2 primaries");
        Assert.Equal(["primary", "primary"], split.Nodes.Select(node => node.Role));
        Assert.Contains("partitioned", split.Nodes[0].Faults);

        await Page.RunAsync("cache-1", "pause");
        await Page.WaitForTopologyAsync(topology => topology.Nodes is [{ Condition: NodeCondition.Paused }, { IsPrimary: true }]);

        await Page.RunAsync("cache-1", "resume");
        await Page.RunAsync("cache", "heal");

        await shared.Application.WaitForPropertyAsync(
            "cache-1", NodeStatus.ProblemProperty, text => text?.Contains("'demote'", StringComparison.Ordinal) == true);
        await shared.Application.ExecuteAsync("cache-1", "demote");
        await shared.Application.ExecuteAsync("cache-1", "fail-over-to-this");
        await Page.WaitForTopologyAsync(topology => topology.Status == "Healthy");
    }

    [Fact]
    public async Task A_topology_that_failed_to_start_shows_the_reason() => Assert.Contains(
        "no-such-server", (await Page.WaitForTopologyAsync(topology => topology.Status == "Failed to start", "broken")).Problem);

    [Theory]
    [InlineData(null, true, true)]
    [InlineData(null, false, false)]
    [InlineData("false", true, false)]
    [InlineData("true", false, true)]
    public void The_page_follows_the_dashboard_unless_a_setting_decides(string? setting, bool hasDashboard, bool expected) =>
        Assert.Equal(expected, ReadSettings(LivePageSettings.EnabledKey, setting, hasDashboard).IsEnabled);

    [Theory]
    [InlineData(LivePageSettings.EnabledKey, "yes")]
    [InlineData(LivePageSettings.PortKey, "0")]
    [InlineData(LivePageSettings.PortKey, "65536")]
    public void An_invalid_setting_is_reported_by_name(string key, string value) =>
        Assert.StartsWith(key, Assert.Throws<DistributedApplicationException>(() => ReadSettings(key, value, hasDashboard: true)).Message);

    private static LivePageSettings ReadSettings(string key, string? value, bool hasDashboard) =>
        LivePageSettings.Read(new ConfigurationBuilder().AddInMemoryCollection([new(key, value)]).Build(), hasDashboard);
}

using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using TestServers;

namespace RaftNode.Tests.Server.Http;

/// <summary>Tests the HTTP endpoints of a running server with metrics scrapes, health probes, and malicious requests.</summary>
public sealed partial class HttpMonitorTests : IAsyncLifetime
{
    /// <summary>The client timeout. It is longer than the server's 10-second request timeout.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly int _port = FreePorts.Next();
    private readonly HttpClient _http;
    private RaftNodeProcess _server = null!;

    public HttpMonitorTests() => _http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_port}"), Timeout = RequestTimeout };

    public async Task InitializeAsync() => _server = await RaftNodeProcess.StartAsync("--http-port", $"{_port}");

    public async Task DisposeAsync()
    {
        _http.Dispose();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task Metrics_reflect_server_activity()
    {
        using var connection = new TestConnection(_server.Endpoint.Port);
        connection.Execute("SET a 1");
        connection.Execute("SET b 1 EX 100");
        connection.Execute("LPUSH a x");
        connection.Execute("MGET a b absent");

        var text = await _http.GetStringAsync("metrics");

        Assert.Equal(1, GetValue(text, "raftnode_clients_connected"));
        Assert.Equal(2, GetValue(text, "raftnode_commands_total{command=\"set\"}"));
        Assert.Equal(1, GetValue(text, "raftnode_commands_failed_total{command=\"lpush\"}"));
        Assert.Equal(2, GetValue(text, "raftnode_command_duration_seconds_count{command=\"set\"}"));
        Assert.Equal(2, GetValue(text, "raftnode_command_duration_seconds_bucket{command=\"set\",le=\"+Inf\"}"));
        Assert.Equal(1, GetValue(text, "raftnode_errors_total{code=\"WRONGTYPE\"}"));
        Assert.Equal(2, GetValue(text, "raftnode_db_keys{db=\"0\"}"));
        Assert.Equal(1, GetValue(text, "raftnode_db_expiring_keys{db=\"0\"}"));
        Assert.Equal(2, GetValue(text, "raftnode_keys_hits_total"));
        Assert.Equal(1, GetValue(text, "raftnode_keys_misses_total"));
        Assert.Equal(0, GetValue(text, "raftnode_loading"));
        Assert.Equal(1, GetValue(text, "raftnode_persistence_writable"));
        Assert.True(GetValue(text, "raftnode_network_input_bytes_total") > 50);
        Assert.True(GetValue(text, "raftnode_event_loop_duration_seconds_count") > 0);
        Assert.True(GetValue(text, "process_resident_memory_bytes") > 1_000_000);
    }

    [Fact]
    public async Task Metrics_follow_the_text_format()
    {
        using var connection = new TestConnection(_server.Endpoint.Port);
        connection.Execute("SET a 1");

        using var response = await _http.GetAsync("metrics");
        var lines = (await response.Content.ReadAsStringAsync()).Split('\n');

        Assert.Equal("text/plain; version=0.0.4; charset=utf-8", response.Content.Headers.ContentType!.ToString());
        Assert.Equal("", lines[^1]);
        var described = new HashSet<string>(StringComparer.Ordinal);
        foreach (var line in lines[..^1])
        {
            if (line.StartsWith("# ", StringComparison.Ordinal))
            {
                Assert.Matches("^# (HELP [a-z_]+ .+|TYPE [a-z_]+ (counter|gauge|histogram))$", line);
                described.Add(line.Split(' ')[2]);
            }
            else
            {
                Assert.Matches("^[a-z_]+(\\{[a-z]+=\"[^\"]*\"(,le=\"[^\"]+\")?\\})? [0-9Ee+.-]+$", line);
                Assert.Contains(HistogramSuffix().Replace(line.Split(' ', '{')[0], ""), described);
            }
        }
    }

    [Fact]
    public async Task Histogram_buckets_are_cumulative()
    {
        using var connection = new TestConnection(_server.Endpoint.Port);
        connection.Execute("SET a 1");

        var text = await _http.GetStringAsync("metrics");

        var counts = text.Split('\n').Where(line => line.StartsWith(
            "raftnode_event_loop_duration_seconds_bucket",
            StringComparison.Ordinal)).Select(line => double.Parse(line.Split(' ')[1])).ToArray();
        Assert.Equal(counts.Order(), counts);
    }

    [Fact]
    public async Task A_running_server_is_healthy()
    {
        using var response = await _http.GetAsync("health");

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal("application/json; charset=utf-8", response.Content.Headers.ContentType!.ToString());
        Assert.Equal("ok", (string)JsonNode.Parse(await response.Content.ReadAsStringAsync())!["status"]!);
    }

    [Fact]
    public async Task A_server_that_rejects_writes_is_not_healthy()
    {
        using var connection = new TestConnection(_server.Endpoint.Port);
        connection.Execute("SET a 1");
        connection.Execute("CONFIG SET save \"3600 1\"");
        Directory.CreateDirectory(Path.Combine(_server.DataDirectory, "dump.rdb"));
        connection.Execute("BGSAVE");

        await Eventually.Is(async () => await GetHealthStatusAsync() == HttpStatusCode.ServiceUnavailable, RequestTimeout);

        using var response = await _http.GetAsync("health");
        var report = JsonNode.Parse(await response.Content.ReadAsStringAsync())!;
        Assert.Equal("unwritable", (string)report["status"]!);
        Assert.StartsWith("MISCONF", (string)report["problem"]!);
        Directory.Delete(Path.Combine(_server.DataDirectory, "dump.rdb"));
        connection.Execute("BGSAVE");
        await Eventually.Is(async () => await GetHealthStatusAsync() == HttpStatusCode.OK, RequestTimeout);
    }

    [Fact]
    public async Task HEAD_returns_no_body()
    {
        using var request = new HttpRequestMessage(HttpMethod.Head, "metrics");
        using var response = await _http.SendAsync(request);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.True(response.Content.Headers.ContentLength > 1000);
        Assert.Empty(await response.Content.ReadAsByteArrayAsync());
    }

    [Theory]
    [InlineData("GET /other HTTP/1.1\r\n\r\n", "HTTP/1.1 404 ")]
    [InlineData("POST /metrics HTTP/1.1\r\n\r\n", "HTTP/1.1 405 ")]
    [InlineData("PING\r\n\r\n", "HTTP/1.1 400 ")]
    public async Task An_unknown_path_an_unsupported_method_or_a_malformed_request_is_rejected(string request, string response)
    {
        using var client = await ConnectAsync();
        await client.GetStream().WriteAsync(Encoding.Latin1.GetBytes(request));

        Assert.StartsWith(response, await ReadToEndAsync(client));
    }

    [Fact]
    public async Task Oversized_headers_are_rejected()
    {
        using var client = await ConnectAsync();
        await client.GetStream().WriteAsync(Encoding.Latin1.GetBytes("GET /metrics HTTP/1.1\r\n" + new string('x', 8192 - 23)));

        Assert.StartsWith("HTTP/1.1 431 ", await ReadToEndAsync(client));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Idle_connections_time_out_so_that_other_clients_are_served()
    {
        var idle = new List<TcpClient>();
        for (var i = 0; i < 200; i++)
        {
            idle.Add(await ConnectAsync());
        }

        await idle[0].GetStream().WriteAsync("GET /met"u8.ToArray());
        var first = ReadToEndAsync(idle[0]);

        // The server times out idle connections in batches. Close all but the first batch so that the next request doesn't wait for them
        // all.
        idle.Skip(64).ToList().ForEach(client => client.Dispose());
        using var response = await _http.GetAsync("health");

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal("", await first);
        idle.ForEach(client => client.Dispose());
    }

    [Fact]
    public async Task Clients_that_disconnect_before_the_response_do_not_leak_connections()
    {
        for (var i = 0; i < 300; i++)
        {
            using var client = await ConnectAsync();
            client.LingerState = new LingerOption(enable: true, seconds: 0);
            await client.GetStream().WriteAsync("GET /metrics HTTP/1.1\r\n\r\n"u8.ToArray());
        }

        using var response = await _http.GetAsync("health");

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    private async Task<HttpStatusCode> GetHealthStatusAsync()
    {
        using var response = await _http.GetAsync("health");
        return response.StatusCode;
    }

    private async Task<TcpClient> ConnectAsync()
    {
        var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", _port);
        return client;
    }

    private static async Task<string> ReadToEndAsync(TcpClient client)
    {
        using var reader = new StreamReader(client.GetStream(), Encoding.Latin1, leaveOpen: true);
        using var deadline = new CancellationTokenSource(RequestTimeout);
        return await reader.ReadToEndAsync(deadline.Token);
    }

    private static double GetValue(string text, string name) =>
        double.Parse(text.Split('\n').First(line => line.StartsWith(name + " ", StringComparison.Ordinal)).Split(' ')[^1]);

    [GeneratedRegex("(?<=_seconds)_(bucket|sum|count)$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex HistogramSuffix();
}

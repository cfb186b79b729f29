using System.Diagnostics;
using System.Globalization;
using System.Net;
using ApiService.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using RedisLib;
using TestServers;

namespace ApiService.Tests.Telemetry;

public abstract class TelemetryTests(string client) : IAsyncLifetime
{
    private readonly RecordedSpans _spans = new();
    private readonly RecordedMetrics _metrics = new();
    private MasterReplicaServers? _servers;
    private RunningApi? _api;

    private RunningApi Api => _api!;

    public async Task InitializeAsync()
    {
        _servers = await MasterReplicaServers.StartAsync(replicas: 0);
        var settings = Support.Topologies.SettingsFor(_servers);
        settings["Redis:Client"] = client;
        settings["Redis:OperationTimeout"] = "1000";

        // Nothing listens on this port. The endpoint only enables telemetry, which the test captures before it is exported.
        settings["OTEL_EXPORTER_OTLP_ENDPOINT"] = $"http://127.0.0.1:{FreePorts.Next()}";

        // Match Aspire's configuration, which samples every span regardless of its parent.
        settings["OTEL_TRACES_SAMPLER"] = "always_on";
        _api = new RunningApi(settings, host => host.ConfigureServices(services => services
            .ConfigureOpenTelemetryTracerProvider(tracing => tracing.AddProcessor(_spans))
            .ConfigureOpenTelemetryMeterProvider(metrics => metrics.AddReader(new BaseExportingMetricReader(_metrics)))));
        await Eventually.Is(async () => (await Api.WriteAsync("/cache", "k", "v")).GetProperty("value").GetString() == "v");
    }

    public async Task DisposeAsync()
    {
        await Api.DisposeAsync();
        await _servers!.DisposeAsync();
        _spans.Dispose();
        _metrics.Dispose();
    }

    [Fact]
    public async Task A_read_creates_a_request_span_with_a_child_span_for_the_Redis_command()
    {
        var trace = await InTraceAsync(() => Api.GetAsync("/master-replica/cache?key=k"));

        var request = await RequestSpanAsync(trace);
        Assert.Equal("GET /{mode}/cache", request.DisplayName);
        Assert.Equal("/{mode}/cache", request.GetTagItem("http.route"));
        Assert.Equal("GET", request.GetTagItem("http.request.method"));
        Assert.Equal(200, request.GetTagItem("http.response.status_code"));
        Assert.Equal("/master-replica/cache", request.GetTagItem("url.path"));
        Assert.Equal(ActivityStatusCode.Unset, request.Status);

        var command = await SpanAsync(span => span.DisplayName == "GET" && span.ParentSpanId == request.SpanId);
        Assert.Equal(ActivityKind.Client, command.Kind);
        Assert.Equal("redis", command.GetTagItem("db.system.name"));
        Assert.Equal(_servers!.DataNodes[0].Endpoint.Host, command.GetTagItem("server.address"));
        Assert.Equal(_servers.DataNodes[0].Endpoint.Port, command.GetTagItem("server.port"));
    }

    [Fact]
    public async Task A_client_error_does_not_mark_the_span_as_failed()
    {
        var trace = await InTraceAsync(() => Api.GetAsync("/cache/random", HttpStatusCode.BadRequest));

        var request = await RequestSpanAsync(trace);
        Assert.Equal("GET /cache/random", request.DisplayName);
        Assert.Equal(400, request.GetTagItem("http.response.status_code"));
        Assert.Equal(ActivityStatusCode.Unset, request.Status);
    }

    [Fact]
    public async Task An_unavailable_server_marks_the_request_span_as_failed()
    {
        await _servers!.DataNodes[0].KillAsync();
        var trace = await InTraceAsync(() => Api.GetAsync("/cache?key=k", HttpStatusCode.ServiceUnavailable));

        var request = await RequestSpanAsync(trace);
        Assert.Equal("GET /cache", request.DisplayName);
        Assert.Equal(503, request.GetTagItem("http.response.status_code"));
        Assert.Equal("503", request.GetTagItem("error.type"));
        Assert.Equal(ActivityStatusCode.Error, request.Status);
    }

    [Theory]
    [InlineData("/health")]
    [InlineData("/alive")]
    public async Task Health_probes_create_no_spans(string path)
    {
        var probe = await InTraceAsync(() => Api.GetAsync(path));

        // Requests on one connection complete in order, so any spans for the probe have ended by the time the next request's span ends.
        await RequestSpanAsync(await InTraceAsync(() => Api.GetAsync("/topologies")));
        Assert.DoesNotContain(_spans.All, span => span.TraceId == probe && span.Kind != ActivityKind.Client);
        Assert.DoesNotContain(_spans.All, span => span.TraceId == probe && span.Source.Name == "RedisLib");
    }

    [Fact]
    public async Task Health_probes_are_excluded_from_request_metrics()
    {
        await Api.GetAsync("/health");
        await Api.GetAsync("/alive");
        await Api.GetAsync("/topologies");

        await Eventually.Is(() =>
        {
            Api.Services.GetRequiredService<MeterProvider>().ForceFlush();
            return _metrics.Routes.ContainsKey("/topologies");
        });
        Assert.DoesNotContain("/health", _metrics.Routes.Keys);
        Assert.DoesNotContain("/alive", _metrics.Routes.Keys);
    }

    [Fact]
    public async Task Background_connection_commands_create_no_spans()
    {
        var redis = Api.Services.GetRequiredKeyedService<IRedisConnection>("master-replica");
        var before = await CountRoleCallsAsync(redis);
        await Eventually.Is(async () => await CountRoleCallsAsync(redis) > before);

        // The listener also receives spans from other tests in this process, so filter by this test's server port.
        var port = _servers!.DataNodes[0].Endpoint.Port;
        Assert.DoesNotContain(_spans.All, span => span.DisplayName == "ROLE" && port.Equals(span.GetTagItem("server.port")));
    }

    [Fact]
    public async Task Request_and_command_latency_histograms_have_submillisecond_buckets()
    {
        string[] names = ["http.server.request.duration", "db.client.operation.duration"];

        // Durations are recorded shortly after the response. With StackExchange.Redis, the recorded commands are those that monitor the
        // servers.
        await Eventually.Is(() =>
        {
            Api.Services.GetRequiredService<MeterProvider>().ForceFlush();
            return names.All(_metrics.BoundsByName.ContainsKey);
        });
        Assert.All(names, name => Assert.Contains(0.00025, _metrics.BoundsByName[name]));
    }

    private static async Task<int> CountRoleCallsAsync(IRedisConnection redis)
    {
        var statistics = (await redis.ExecuteAsync(RedisCommand.Create("INFO", "commandstats"))).AsString();
        const string Calls = "cmdstat_role:calls=";
        var start = statistics.IndexOf(Calls, StringComparison.Ordinal);
        return start < 0 ? 0 : int.Parse(statistics[(start + Calls.Length)..].Split(',')[0], CultureInfo.InvariantCulture);
    }

    private Task<Activity> RequestSpanAsync(ActivityTraceId trace) =>
        SpanAsync(span => span.Kind == ActivityKind.Server && span.TraceId == trace);

    /// <summary>Waits for a span that matches a predicate. A span ends shortly after the response is received.</summary>
    private async Task<Activity> SpanAsync(Func<Activity, bool> predicate)
    {
        await Eventually.Is(() => _spans.All.Any(predicate));
        return _spans.All.First(predicate);
    }

    /// <summary>
    /// Runs a call in a new trace and returns the trace ID. The ID distinguishes the call's spans from those of other tests in this
    /// process.
    /// </summary>
    private static async Task<ActivityTraceId> InTraceAsync(Func<Task> call)
    {
        using var trace = new Activity("test");
        trace.SetIdFormat(ActivityIdFormat.W3C);
        trace.ActivityTraceFlags = ActivityTraceFlags.Recorded;
        trace.Start();
        await call();
        return trace.TraceId;
    }
}

public sealed class TelemetryTestsOverRedisLib() : TelemetryTests("RedisLib");

public sealed class TelemetryTestsOverStackExchange() : TelemetryTests("StackExchange");

using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using ServiceDefaults.Health;

namespace ServiceDefaults.Telemetry;

/// <summary>Provides extension methods that export logs, metrics and traces over OTLP.</summary>
public static class TelemetryExtensions
{
    /// <summary>
    /// The environment variable that specifies the OTLP endpoint. Aspire sets it for every project. If no endpoint is configured, no
    /// telemetry is collected.
    /// </summary>
    public const string EndpointVariable = "OTEL_EXPORTER_OTLP_ENDPOINT";

    /// <summary>The name of RedisLib's activity source and meter.</summary>
    private const string RedisLibrary = "RedisLib";

    private const string RequestDuration = "http.server.request.duration";

    /// <summary>
    /// The name of the route matching metric. It is dropped because it duplicates the per-route counts of the request duration metric and
    /// includes health probes.
    /// </summary>
    private const string RouteMatches = "aspnetcore.routing.match_attempts";

    /// <summary>
    /// The histogram bucket boundaries for request duration, in seconds. They match RedisLib's buckets and cover both sub-millisecond
    /// cached reads and multi-second failovers. The default buckets start at 5 ms.
    /// </summary>
    private static readonly double[] LatencyBuckets =
    [
        0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
    ];

    /// <summary>
    /// Enables logs, metrics and traces if <see cref="EndpointVariable"/> is set. Otherwise, enables only the signals that have their own
    /// endpoint variable, such as <c>OTEL_EXPORTER_OTLP_TRACES_ENDPOINT</c>.
    /// </summary>
    public static TBuilder AddTelemetry<TBuilder>(this TBuilder builder)
        where TBuilder : IHostApplicationBuilder
    {
        var (logs, metrics, traces) = (IsWanted("LOGS"), IsWanted("METRICS"), IsWanted("TRACES"));
        if (!logs && !metrics && !traces)
        {
            return builder;
        }

        var telemetry = builder.Services.AddOpenTelemetry().UseOtlpExporter();
        if (logs)
        {
            builder.Logging.AddOpenTelemetry(logging =>
            {
                logging.IncludeFormattedMessage = true;
                logging.IncludeScopes = true;
            });
        }

        if (metrics)
        {
            telemetry.WithMetrics(AddMeters);
        }

        if (traces)
        {
            // Aspire turns redaction off in development, but query strings contain cache keys.
            builder.Configuration["OTEL_DOTNET_EXPERIMENTAL_ASPNETCORE_DISABLE_URL_QUERY_REDACTION"] = "false";
            builder.Configuration["OTEL_DOTNET_EXPERIMENTAL_HTTPCLIENT_DISABLE_URL_QUERY_REDACTION"] = "false";
            telemetry.WithTracing(tracing => AddSources(tracing, builder.Environment.ApplicationName));
        }

        return builder;

        bool IsWanted(string signal) => !string.IsNullOrWhiteSpace(builder.Configuration[EndpointVariable])
            || !string.IsNullOrWhiteSpace(builder.Configuration[$"OTEL_EXPORTER_OTLP_{signal}_ENDPOINT"]);
    }

    private static void AddMeters(MeterProviderBuilder metrics) => metrics
        .AddAspNetCoreInstrumentation()
        .AddHttpClientInstrumentation()
        .AddRuntimeInstrumentation()
        .AddMeter(RedisLibrary)
        .AddView(RouteMatches, MetricStreamConfiguration.Drop)
        .AddView(RequestDuration, new ExplicitBucketHistogramConfiguration { Boundaries = LatencyBuckets });

    private static void AddSources(TracerProviderBuilder tracing, string application) => tracing
        .AddAspNetCoreInstrumentation(requests => requests.Filter = IsNotHealthProbe)
        .AddHttpClientInstrumentation()
        .AddSource(RedisLibrary, application)
        .AddProcessor(new BackgroundRedisFilter());

    /// <summary>
    /// Filters health probes out of traces. Orchestrators send them every few seconds, so they would drown out user requests.
    /// </summary>
    private static bool IsNotHealthProbe(HttpContext context) =>
        context.Request.Path != HealthEndpoints.ReadyPath && context.Request.Path != HealthEndpoints.LivePath;
}

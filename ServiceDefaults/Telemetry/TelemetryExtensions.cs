using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using ServiceDefaults.Health;

namespace ServiceDefaults.Telemetry;

/// <summary>Logs, metrics and traces over OTLP.</summary>
public static class TelemetryExtensions
{
    /// <summary>
    /// The variable with the address to which telemetry goes. Aspire gives it to every project; without it nothing is collected, so that it
    /// costs nothing.
    /// </summary>
    public const string EndpointVariable = "OTEL_EXPORTER_OTLP_ENDPOINT";

    /// <summary>The source and the meter of our own Redis client.</summary>
    private const string RedisLibrary = "RedisLib";

    private const string RequestDuration = "http.server.request.duration";

    /// <summary>This metric repeats the request durations by route, and counts the health probes too.</summary>
    private const string RouteMatches = "aspnetcore.routing.match_attempts";

    /// <summary>
    /// Seconds. A cached read takes a fraction of a millisecond, where the conventions' own buckets begin at 5 ms, and a call
    /// that waits for a failover takes seconds: the buckets resolve both ends, as those of the Redis client do.
    /// </summary>
    private static readonly double[] LatencyBuckets =
    [
        0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
    ];

    /// <summary>
    /// Collects logs, metrics and traces when <see cref="EndpointVariable"/> says where to send them, or those alone for which a variable
    /// of their own does (<c>OTEL_EXPORTER_OTLP_TRACES_ENDPOINT</c>).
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
        .AddAspNetCoreInstrumentation(requests => requests.Filter = IsNoProbe)
        .AddHttpClientInstrumentation()
        .AddSource(RedisLibrary, application);

    /// <summary>An orchestrator asks for the health every few seconds, which would bury the requests of users.</summary>
    private static bool IsNoProbe(HttpContext context) =>
        context.Request.Path != HealthEndpoints.ReadyPath && context.Request.Path != HealthEndpoints.LivePath;
}

using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using RaftNode.Server.Instrumentation;
using RaftNode.Server.Telemetry;
using RaftNode.Telemetry.Logging.Writers;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Otlp;

/// <summary>
/// Exports metrics, traces and logs over OTLP, as configured by the standard OpenTelemetry environment variables. The OpenTelemetry SDK
/// isn't loaded if <see cref="IsEnabled"/> is false.
/// </summary>
internal sealed class TelemetryExport : IDisposable
{
    /// <summary>
    /// The environment variable that specifies the OTLP endpoint for all signals. Aspire sets it for the resources that it runs.
    /// </summary>
    private const string EndpointVariable = "OTEL_EXPORTER_OTLP_ENDPOINT";

    /// <summary>The OpenTelemetry signals, each of which can have its own endpoint.</summary>
    private static readonly string[] Signals = ["METRICS", "TRACES", "LOGS"];

    private const string DefaultServiceName = "raftnode";

    /// <summary>
    /// The maximum time to wait on shutdown for pending traces, and then for pending metrics, to be exported, in milliseconds.
    /// </summary>
    private const int ShutdownTimeoutMilliseconds = 1000;

    private readonly ServerMeter _meter;
    private readonly MeterProvider? _metrics;
    private readonly TracerProvider? _traces;
    private readonly ILoggerFactory? _logs;
    private readonly ServerLogger _log;

    /// <summary>Starts exporting telemetry.</summary>
    /// <param name="cache">The source of the metrics.</param>
    /// <param name="log">The logger whose entries are exported from now on.</param>
    public TelemetryExport(MetricsCache cache, ServerLogger log)
    {
        _meter = new ServerMeter(cache, TimeProvider.System);
        _metrics = !IsExported("METRICS") ? null : Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(CreateResource())
            .AddMeter(RaftNodeTelemetry.MeterName, "System.Runtime")
            .AddOtlpExporter(options => Configure(options, "METRICS"))
            .Build();
        _traces = !IsExported("TRACES") ? null : Sdk.CreateTracerProviderBuilder()
            .SetResourceBuilder(CreateResource())
            .AddSource(RaftNodeTelemetry.ActivitySourceName)
            .AddOtlpExporter(options => Configure(options, "TRACES"))
            .Build();
        _logs = !IsExported("LOGS") ? null : LoggerFactory.Create(static logging => logging
            .SetMinimumLevel(LogLevel.Trace)
            .AddOpenTelemetry(static options =>
            {
                options.IncludeFormattedMessage = true;
                options.SetResourceBuilder(CreateResource());
                options.AddOtlpExporter(static options => Configure(options, "LOGS"));
            }));
        _log = log;
        _log.Secondary = _logs?.CreateLogger(RaftNodeTelemetry.LogCategory);
    }

    public static bool IsEnabled => Array.Exists(Signals, IsExported);

    public void Dispose()
    {
        _log.Secondary = null;
        _logs?.Dispose();
        _traces?.Shutdown(ShutdownTimeoutMilliseconds);
        _metrics?.Shutdown(ShutdownTimeoutMilliseconds);
        _traces?.Dispose();
        _metrics?.Dispose();
        _meter.Dispose();
    }

    private static string? GetVariable(string signal, string name) => GetVariable($"OTEL_EXPORTER_OTLP_{signal}_{name}");

    private static bool IsExported(string signal) => (GetVariable(signal, "ENDPOINT") ?? GetVariable(EndpointVariable)) is not null;

    private static string? GetVariable(string name) =>
        Environment.GetEnvironmentVariable(name) is { } value && !string.IsNullOrWhiteSpace(value) ? value : null;

    /// <summary>
    /// Applies the signal-specific OTLP environment variables, because the exporter reads only the general ones. Invalid values are
    /// ignored.
    /// </summary>
    private static void Configure(OtlpExporterOptions options, string signal)
    {
        if (Uri.TryCreate(GetVariable(signal, "ENDPOINT"), UriKind.Absolute, out var endpoint))
        {
            options.Endpoint = endpoint;
        }

        options.Headers = GetVariable(signal, "HEADERS") ?? options.Headers;
        options.Protocol = GetVariable(signal, "PROTOCOL") switch
        {
            "grpc" => OtlpExportProtocol.Grpc,
            "http/protobuf" => OtlpExportProtocol.HttpProtobuf,
            _ => options.Protocol,
        };
    }

    /// <summary>
    /// Creates the OpenTelemetry resource. A service name set through an OpenTelemetry environment variable overrides the default name.
    /// </summary>
    private static ResourceBuilder CreateResource() =>
        ResourceBuilder.CreateEmpty().AddService(DefaultServiceName).AddTelemetrySdk().AddEnvironmentVariableDetector();
}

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
/// isn't loaded if <see cref="IsWanted"/> is false.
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
    /// The maximum time to wait for pending telemetry to be exported on shutdown, in milliseconds, in case the collector is unavailable.
    /// </summary>
    private const int EndPatienceMilliseconds = 1000;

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
        _metrics = !IsSent("METRICS") ? null : Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(Resource())
            .AddMeter(RaftNodeTelemetry.MeterName, "System.Runtime")
            .AddOtlpExporter(options => Direct(options, "METRICS"))
            .Build();
        _traces = !IsSent("TRACES") ? null : Sdk.CreateTracerProviderBuilder()
            .SetResourceBuilder(Resource())
            .AddSource(RaftNodeTelemetry.ActivitySourceName)
            .AddOtlpExporter(options => Direct(options, "TRACES"))
            .Build();
        _logs = !IsSent("LOGS") ? null : LoggerFactory.Create(static logging => logging
            .SetMinimumLevel(LogLevel.Trace)
            .AddOpenTelemetry(static options =>
            {
                options.IncludeFormattedMessage = true;
                options.SetResourceBuilder(Resource());
                options.AddOtlpExporter(static options => Direct(options, "LOGS"));
            }));
        _log = log;
        _log.Also = _logs?.CreateLogger(RaftNodeTelemetry.LogCategory);
    }

    public static bool IsWanted => Array.Exists(Signals, IsSent);

    public void Dispose()
    {
        _log.Also = null;
        _logs?.Dispose();
        _traces?.Shutdown(EndPatienceMilliseconds);
        _metrics?.Shutdown(EndPatienceMilliseconds);
        _traces?.Dispose();
        _metrics?.Dispose();
        _meter.Dispose();
    }

    private static string? Variable(string signal, string name) => Variable($"OTEL_EXPORTER_OTLP_{signal}_{name}");

    private static bool IsSent(string signal) => (Variable(signal, "ENDPOINT") ?? Variable(EndpointVariable)) is not null;

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { } value && !string.IsNullOrWhiteSpace(value) ? value : null;

    /// <summary>
    /// Applies the signal-specific OTLP environment variables, because the exporter reads only the general ones. Invalid values are
    /// ignored.
    /// </summary>
    private static void Direct(OtlpExporterOptions options, string signal)
    {
        if (Uri.TryCreate(Variable(signal, "ENDPOINT"), UriKind.Absolute, out var endpoint))
        {
            options.Endpoint = endpoint;
        }

        options.Headers = Variable(signal, "HEADERS") ?? options.Headers;
        options.Protocol = Variable(signal, "PROTOCOL") switch
        {
            "grpc" => OtlpExportProtocol.Grpc,
            "http/protobuf" => OtlpExportProtocol.HttpProtobuf,
            _ => options.Protocol,
        };
    }

    /// <summary>
    /// Creates the OpenTelemetry resource. A service name set through an OpenTelemetry environment variable overrides the default name.
    /// </summary>
    private static ResourceBuilder Resource() =>
        ResourceBuilder.CreateEmpty().AddService(DefaultServiceName).AddTelemetrySdk().AddEnvironmentVariableDetector();
}

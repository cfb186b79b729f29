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
/// Sends metrics, spans and the log over OTLP, as OpenTelemetry's own environment variables say. Nothing of it is loaded where
/// <see cref="IsWanted"/> is false.
/// </summary>
internal sealed class TelemetryExport : IDisposable
{
    /// <summary>The variable with the endpoint for all of it. Aspire gives it to every resource of its.</summary>
    private const string EndpointVariable = "OTEL_EXPORTER_OTLP_ENDPOINT";

    /// <summary>The signals that can have an endpoint of their own: metrics, spans and lines of the log.</summary>
    private static readonly string[] Signals = ["METRICS", "TRACES", "LOGS"];

    private const string DefaultServiceName = "raftnode";

    /// <summary>The remaining telemetry is sent before the process ends, unless the collector is gone.</summary>
    private const int EndPatienceMilliseconds = 1000;

    private readonly ServerMeter _meter;
    private readonly MeterProvider? _metrics;
    private readonly TracerProvider? _traces;
    private readonly ILoggerFactory? _logs;
    private readonly ServerLogger _log;

    /// <summary>Begins.</summary>
    /// <param name="cache">The metrics.</param>
    /// <param name="log">Sends its lines there too from now on.</param>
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
    /// The exporter reads the variables for all signals by itself, and none of those for one. Values that it would not understand there are
    /// left out here too.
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

    /// <summary>The name that is set, by either of OpenTelemetry's variables, wins over ours.</summary>
    private static ResourceBuilder Resource() =>
        ResourceBuilder.CreateEmpty().AddService(DefaultServiceName).AddTelemetrySdk().AddEnvironmentVariableDetector();
}

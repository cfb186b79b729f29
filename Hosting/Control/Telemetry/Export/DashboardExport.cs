using System.Diagnostics;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace RedisTopologies.Hosting.Control.Telemetry.Export;

/// <summary>Exports the traces, metrics and logs of a topology to the dashboard, under the name of the topology.</summary>
/// <remarks>The SDK exports from its own threads and bounded queues, so a slow dashboard doesn't block the callers.</remarks>
internal sealed class DashboardExport : IAsyncDisposable
{
    /// <summary>The interval between metric exports, which roughly matches the resolution of the dashboard's charts.</summary>
    public static readonly TimeSpan MetricsInterval = TimeSpan.FromSeconds(5);

    /// <summary>The interval between exports of spans and logs.</summary>
    private const int BatchDelayMilliseconds = 1000;

    /// <summary>The maximum time to wait for pending exports on shutdown.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(1);

    private readonly TraceLinker _linker = new();
    private readonly IDisposable[] _providers;
    private readonly ILogger _logger;

    /// <summary>Starts exporting.</summary>
    /// <param name="topology">The name of the topology.</param>
    /// <param name="source">The name of the topology's activity source and meter.</param>
    /// <param name="configure">Configures the exporter for the specified signal.</param>
    public DashboardExport(string topology, string source, Action<OtlpExporterOptions, string> configure)
    {
        // With an instance ID, the dashboard would show the topology twice: once for this telemetry, and once as the peer of the apps.
        var resource = ResourceBuilder.CreateEmpty().AddService(topology, autoGenerateServiceInstanceId: false);
        var traces = Sdk.CreateTracerProviderBuilder()
            .SetResourceBuilder(resource)
            .SetSampler(new AlwaysOnSampler())
            .AddSource(source)
            .AddOtlpExporter(exporter =>
            {
                configure(exporter, "traces");
                exporter.BatchExportProcessorOptions.ScheduledDelayMilliseconds = BatchDelayMilliseconds;
            })
            .Build();
        var metrics = Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(resource)
            .AddMeter(source)
            .AddOtlpExporter((exporter, reader) =>
            {
                configure(exporter, "metrics");
                reader.PeriodicExportingMetricReaderOptions.ExportIntervalMilliseconds = (int)MetricsInterval.TotalMilliseconds;
            })
            .Build();
        var logs = LoggerFactory.Create(logging => logging.AddOpenTelemetry(options =>
        {
            options.IncludeFormattedMessage = true;
            options.SetResourceBuilder(resource).AddProcessor(_linker).AddOtlpExporter((exporter, processor) =>
            {
                configure(exporter, "logs");
                processor.BatchExportProcessorOptions.ScheduledDelayMilliseconds = BatchDelayMilliseconds;
            });
        }));
        (_providers, _logger) = ([traces, metrics, logs, _linker], logs.CreateLogger(HostingLog.Category));
    }

    /// <summary>Writes logs that are linked to a span. Pass the default context to write them without a link.</summary>
    public void Log(ActivityContext span, Action<ILogger> write)
    {
        lock (_linker)
        {
            _linker.Span = span;
            write(_logger);
        }
    }

    /// <summary>Exports the remaining telemetry, and gives up if the dashboard doesn't respond in time.</summary>
    public async ValueTask DisposeAsync() => await Task
        .WhenAll(_providers.Select(provider => Task.Factory.StartNew(
            provider.Dispose, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)))
        .WaitAsync(ShutdownTimeout)
        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Sets the trace context of each log record, so that a log can link to a span that has already ended.</summary>
    private sealed class TraceLinker : BaseProcessor<LogRecord>
    {
        public ActivityContext Span { get; set; }

        public override void OnEnd(LogRecord data) =>
            (data.TraceId, data.SpanId, data.TraceFlags) = (Span.TraceId, Span.SpanId, Span.TraceFlags);
    }
}

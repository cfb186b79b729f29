using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using RedisLib;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Control.Telemetry.Export;
using RedisTopologies.Hosting.Control.Telemetry.Failovers;
using RedisTopologies.Hosting.Control.Telemetry.Metrics;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Telemetry;

/// <summary>Produces the traces, metrics and structured logs of a topology, and exports them if the application has a dashboard.</summary>
internal sealed class TopologyTelemetry : IAsyncDisposable
{
    private readonly TopologyPlan _plan;
    private readonly AppHostServices _services;
    private readonly ActivitySource _source;
    private readonly Meter _meter;
    private Task _starting = Task.CompletedTask;
    private volatile DashboardExport? _export;
    private volatile OperationTrace? _operation;

    public TopologyTelemetry(TopologyPlan plan, AppHostServices services)
    {
        (_plan, _services) = (plan, services);
        _source = new($"RedisTopologies.Hosting.{plan.Name}");
        _meter = new(_source.Name);
        Failovers = new(plan, services, () => new(_source, OperationContext), CreateLogger);
        Logger = CreateLogger(failover: null, isRoutine: false);
    }

    /// <summary>Gets the topology's logger. Its events link to the failover, resize or drill that is in progress.</summary>
    public ILogger Logger { get; }

    public FailoverMonitor Failovers { get; }

    private ActivityContext OperationContext => _operation is { IsComplete: false } running ? running.Trace.Context : default;

    /// <summary>Connects to the dashboard in the background.</summary>
    public void Start(CancellationToken cancellationToken) =>
        _starting = Task.Run(() => TryAsync(ExportAsync(cancellationToken), cancellationToken), cancellationToken);

    /// <summary>Begins the trace of a resize or a drill. Events and failovers link to it until it's disposed.</summary>
    public OperationTrace BeginOperation(string name) => _operation = new(new(_source), name, _services.Time);

    /// <summary>Returns the address of a trace in the dashboard, or null if the trace isn't exported.</summary>
    public string? GetUrl(TopologyTrace? trace) =>
        _export is not null && trace?.Id is { } id && _services.GetState(OtlpReceiver.Dashboard)?.Urls
            .FirstOrDefault(url => url is { Name: "http" or "https", IsInactive: false }) is { } dashboard
            ? new Uri(new Uri(dashboard.Url), $"/traces/detail/{id}").ToString()
            : null;

    /// <summary>Records the formation of a topology, and then monitors it until the token is canceled.</summary>
    /// <param name="observer">The topology's observer.</param>
    /// <param name="getName">Returns the name of the node at an endpoint.</param>
    /// <param name="formation">The steps of the formation, which can end before the export has started.</param>
    /// <param name="cancellationToken">A token to stop monitoring.</param>
    public async Task RunAsync(
        TopologyObserver observer, Func<RedisEndpoint, string> getName, TraceSpan[] formation, CancellationToken cancellationToken)
    {
        var metrics = new TopologyMetrics(_meter, _plan.Resource.LagUnit, observer, getName);
        _meter.CreateObservableCounter("redis.failovers", () => Failovers.Count, "{failover}", "The number of promotions of a replica.");
        await _starting.WaitAsync(cancellationToken).ConfigureAwait(false);
        var trace = new TopologyTrace(_source);
        trace.Complete(new("formation", formation[0].Start, formation[^1].End));
        Array.ForEach(formation, trace.AddChild);
        await Task.WhenAll(
            TryAsync(Failovers.RunAsync(cancellationToken), cancellationToken),
            TryAsync(PollAsync(new(_plan.Name, observer, metrics, getName), cancellationToken), cancellationToken)).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await _starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_export is { } export)
        {
            await export.DisposeAsync().ConfigureAwait(false);
        }

        _source.Dispose();
        _meter.Dispose();
    }

    /// <inheritdoc cref="FailoverMonitor.LoggerFactory"/>
    private CompositeLogger CreateLogger(Failover? failover, bool isRoutine) => new(
        isRoutine ? _services.ResourceLoggers.GetLogger(_plan.Resource) : _services.CreateLogger(_plan.Resource),
        new EventLogger(() => _export, () => (failover ?? Failovers.Current)?.Trace.Context ?? OperationContext));

    private async Task PollAsync(CounterPoll poll, CancellationToken cancellationToken)
    {
        var logger = CreateLogger(failover: null, isRoutine: true);
        using var timer = new PeriodicTimer(DashboardExport.MetricsInterval, _services.Time);
        while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false))
        {
            await poll.RunAsync(logger, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Logs the failure of a task instead of throwing it, because the topology works without telemetry.</summary>
    private async Task TryAsync(Task task, CancellationToken cancellationToken)
    {
        try
        {
            await task.ConfigureAwait(false);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            HostingLog.TelemetryNotSent(Logger, _plan.Name, failure.Message);
        }
    }

    private async Task ExportAsync(CancellationToken cancellationToken)
    {
        if (await OtlpReceiver.FindAsync(_services, cancellationToken).ConfigureAwait(false) is { } receiver)
        {
            var ready = WaitForDashboardAsync(cancellationToken);
            _export = new(_plan.Name, _source.Name, (exporter, signal) => receiver.Configure(exporter, signal, ready));
        }
    }

    private async Task WaitForDashboardAsync(CancellationToken cancellationToken) =>
        await ((Task)_services.Notifications.WaitForResourceHealthyAsync(OtlpReceiver.Dashboard, cancellationToken))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}

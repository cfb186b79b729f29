using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using RedisLib;

namespace RedisTopologies.Hosting.Control.Statistics;

/// <summary>Exports the statistics of a topology to the dashboard as OpenTelemetry metrics, under the name of the topology.</summary>
internal sealed class TopologyMetrics : IDisposable
{
    /// <summary>The interval between metric exports, which roughly matches the resolution of the dashboard's charts.</summary>
    private const int ExportIntervalMilliseconds = 5000;

    /// <summary>
    /// The maximum time to wait for the dashboard's endpoint to become available. The dashboard normally starts with the application.
    /// </summary>
    private static readonly TimeSpan DashboardTimeout = TimeSpan.FromMinutes(1);

    private readonly Meter _meter;
    private readonly MeterProvider _provider;

    /// <summary>Creates the instruments and starts exporting metrics.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="receiver">The OTLP endpoint to export to.</param>
    /// <param name="getStatistics">Returns the latest statistics.</param>
    /// <param name="getName">Returns the name of the node at an endpoint.</param>
    private TopologyMetrics(
        RedisTopologyResource topology, OtlpReceiver receiver, Func<TopologyStatistics> getStatistics, Func<RedisEndpoint, string> getName)
    {
        _meter = new Meter($"RedisTopologies.Hosting.{topology.Name}");
        Add("redis.keys", "{key}", "The number of keys in all databases of a server.", (all, node) => all.Nodes[node].Keys);
        Add("redis.memory.used", "By", "The amount of memory allocated by a server.", (all, node) => all.Nodes[node].Memory);
        Add("redis.operations", "{operation}/s", "The number of commands processed per second.", (all, node) => all.Nodes[node].Operations);
        Add("redis.replication.lag", topology.LagUnit, "How far a replica is behind its master.", (all, node) => all.GetLag(node));
        _provider = Sdk.CreateMeterProviderBuilder()
            .AddMeter(_meter.Name)
            .SetResourceBuilder(ResourceBuilder.CreateEmpty().AddService(topology.Name, serviceInstanceId: topology.Name))
            .AddOtlpExporter((exporter, reader) =>
            {
                receiver.Configure(exporter);
                reader.PeriodicExportingMetricReaderOptions.ExportIntervalMilliseconds = ExportIntervalMilliseconds;
            })
            .Build();

        void Add(string name, string unit, string description, Func<TopologyStatistics, RedisEndpoint, long?> getValue) =>
            _meter.CreateObservableGauge(
                name,
                () =>
                {
                    var all = getStatistics();
                    return all.Nodes.Keys
                        .Select(node => (Name: getName(node), Figure: getValue(all, node)))
                        .Where(node => node.Figure is not null)
                        .Select(node =>
                            new Measurement<long>(node.Figure!.Value, new KeyValuePair<string, object?>("redis.node", node.Name)));
                },
                unit,
                description);
    }

    /// <summary>
    /// Exports metrics until canceled, if the application has a dashboard. Failures are logged rather than thrown because metrics are
    /// optional.
    /// </summary>
    public static async Task SendAsync(
        RedisTopologyResource topology,
        AppHostServices services,
        Func<TopologyStatistics> getStatistics,
        Func<RedisEndpoint, string> getName,
        ILogger logger,
        CancellationToken cancellationToken)
    {
        try
        {
            if (await OtlpReceiver.FindAsync(services, cancellationToken).WaitAsync(DashboardTimeout, cancellationToken)
                .ConfigureAwait(false) is { } receiver)
            {
                using var metrics = new TopologyMetrics(topology, receiver, getStatistics, getName);
                await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            HostingLog.MetricsNotSent(logger, topology.Name, failure.Message);
        }
    }

    public void Dispose()
    {
        _provider.Dispose();
        _meter.Dispose();
    }
}

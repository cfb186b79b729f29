using RedisTopologies.Hosting.Model.Configuration;

namespace Aspire.Hosting;

/// <summary>Provides extension methods for monitoring a published topology.</summary>
public static class RedisTopologyMonitoringExtensions
{
    /// <summary>
    /// Makes every node of the topology available to Prometheus on Kubernetes, and publishes a scrape configuration, alert rules and a
    /// Grafana dashboard. This method has no effect in run mode, where the Aspire dashboard shows the metrics.
    /// </summary>
    /// <remarks>
    /// Each node gets a redis_exporter container. A Raft group serves its own metrics, so it needs this method only for
    /// <paramref name="otlpEndpoint"/>.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="otlpEndpoint">
    /// The URL of an OTLP/gRPC endpoint that also receives the telemetry, such as <c>http://collector.observability:4317</c>.
    /// </param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    /// <exception cref="DistributedApplicationException">The endpoint isn't a valid URL.</exception>
    [AspireExport]
    public static IResourceBuilder<T> PublishWithMonitoring<T>(this IResourceBuilder<T> builder, string? otlpEndpoint = null)
        where T : RedisTopologyResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        var monitoring = MonitoringSettings.Create(otlpEndpoint, builder.Resource.Name);
        builder.Resource.ChangeSettings(settings => settings.Monitoring = monitoring);
        return builder;
    }
}

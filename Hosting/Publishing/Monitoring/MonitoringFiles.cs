namespace RedisTopologies.Hosting.Publishing.Monitoring;

/// <summary>
/// Generates the configuration for an existing Prometheus and Grafana. The files are the same for every application, because they identify
/// topologies by their pod labels.
/// </summary>
internal static class MonitoringFiles
{
    private const string Directory = "monitoring";
    private const string Name = "redis-topologies";
    private const string AlertsFile = "alerts.yaml";
    private const string DashboardFile = "dashboard.json";

    /// <summary>Returns the contents of the files by relative path.</summary>
    public static IReadOnlyDictionary<string, string> Write()
    {
        var alerts = EmbeddedFile.Read(AlertsFile);
        return new Dictionary<string, string>(StringComparer.Ordinal)
        {
            [$"{Directory}/{AlertsFile}"] = alerts,
            [$"{Directory}/{DashboardFile}"] = EmbeddedFile.Read(DashboardFile),
            [$"{Directory}/prometheus.yaml"] = "# Merge these settings into the configuration of a Prometheus that runs in the cluster.\n"
                + Yaml.Write(Yaml.Map(("rule_files", (string[])[AlertsFile]), ("scrape_configs", (object[])[ScrapeJob.Create(null)]))),
            [$"{Directory}/operator.yaml"] = "# If you use the Prometheus Operator, apply this file to the application's namespace.\n"
                + Yaml.Write([CreatePodMonitor(), CreateObject("PrometheusRule", spec: null)])
                + $"spec:\n{string.Concat(alerts.TrimEnd().Split('\n').Select(line => $"{$"  {line}".TrimEnd()}\n"))}",
        };
    }

    private static object CreatePodMonitor() => CreateObject("PodMonitor", Yaml.Map(
        ("selector", Yaml.Map(
            ("matchExpressions", (object[])[Yaml.Map(("key", ScrapeJob.TopologyLabel), ("operator", "Exists"))]))),
        ("podTargetLabels", (string[])[ScrapeJob.TopologyLabel, ScrapeJob.ModeLabel]),
        ("podMetricsEndpoints", (object[])[Yaml.Map(("port", ScrapeJob.PortName), ("interval", ScrapeJob.Interval))])));

    private static object CreateObject(string kind, object? spec) =>
        Yaml.Map(("apiVersion", "monitoring.coreos.com/v1"), ("kind", kind), ("metadata", Yaml.Map(("name", Name))), ("spec", spec));
}

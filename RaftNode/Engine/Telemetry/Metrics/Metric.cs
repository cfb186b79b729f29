namespace RaftNode.Telemetry.Metrics;

/// <summary>Specifies the type of a metric.</summary>
internal enum MetricKind
{
    /// <summary>A value that only increases, except when it is reset to zero.</summary>
    Counter,

    /// <summary>A value that can increase and decrease.</summary>
    Gauge,

    /// <summary>A histogram of durations.</summary>
    Duration,
}

/// <summary>Represents the unit of a metric in both Prometheus and OpenTelemetry.</summary>
/// <param name="Suffix">The suffix of the Prometheus metric name, or an empty string.</param>
/// <param name="Symbol">The OpenTelemetry unit symbol.</param>
internal sealed record MetricUnit(string Suffix, string Symbol)
{
    public static MetricUnit Seconds { get; } = new("_seconds", "s");

    public static MetricUnit Bytes { get; } = new("_bytes", "By");

    /// <summary>Gets the unit for a Boolean value that is reported as 1 or 0.</summary>
    public static MetricUnit Flag { get; } = new("", "1");

    public static MetricUnit Count(string noun) => new("", $"{{{noun}}}");
}

/// <summary>Defines a metric that is exported to both Prometheus and OpenTelemetry.</summary>
/// <param name="Name">The dot-separated name, such as <c>clients.connected</c>.</param>
/// <param name="Kind">The type of the metric.</param>
/// <param name="Unit">The unit of the values.</param>
/// <param name="Help">A one-sentence description of the metric.</param>
internal abstract record Metric(string Name, MetricKind Kind, MetricUnit Unit, string Help)
{
    /// <summary>Gets the name of the label that distinguishes the metric's series, or null if the metric has a single series.</summary>
    public string? Label { get; init; }

    /// <summary>
    /// Gets the Prometheus name of the metric, such as <c>raftnode_clients_connected</c> or <c>raftnode_network_input_bytes_total</c>.
    /// </summary>
    public string PrometheusName { get; } =
        $"raftnode_{Name.Replace('.', '_')}{Unit.Suffix}{(Kind == MetricKind.Counter ? "_total" : "")}";

    /// <summary>Gets the OpenTelemetry name of the metric, such as <c>raftnode.clients.connected</c>.</summary>
    public string OpenTelemetryName { get; } = $"raftnode.{Name}";
}

/// <summary>Defines a counter or gauge. <c>Read</c> returns the label value and the current value of each series.</summary>
internal sealed record NumberMetric(
    string Name, MetricKind Kind, MetricUnit Unit, string Help, Func<ServerMetrics, IEnumerable<(string? Label, double Value)>> Read)
    : Metric(Name, Kind, Unit, Help);

/// <summary>Defines a duration histogram. <c>Read</c> returns the label value and the histogram of each series.</summary>
internal sealed record DurationMetric(
    string Name, string Help, Func<ServerMetrics, IEnumerable<(string? Label, DurationMetrics Durations)>> Read)
    : Metric(Name, MetricKind.Duration, MetricUnit.Seconds, Help);

namespace RaftNode.Telemetry.Metrics;

/// <summary>The kind of a metric.</summary>
internal enum MetricKind
{
    /// <summary>A count that only grows, and begins again at zero.</summary>
    Counter,

    /// <summary>A value that goes up and down.</summary>
    Gauge,

    /// <summary>The times that things took.</summary>
    Duration,
}

/// <summary>The unit of a metric, as Prometheus names it and as OpenTelemetry does.</summary>
/// <param name="Suffix">The end of a name for Prometheus, or empty.</param>
/// <param name="Symbol">The unit's symbol for OpenTelemetry.</param>
internal sealed record MetricUnit(string Suffix, string Symbol)
{
    public static MetricUnit Seconds { get; } = new("_seconds", "s");

    public static MetricUnit Bytes { get; } = new("_bytes", "By");

    /// <summary>A Boolean, as 1 or 0.</summary>
    public static MetricUnit Truth { get; } = new("", "1");

    public static MetricUnit Of(string things) => new("", $"{{{things}}}");
}

/// <summary>A value that is measured, for Prometheus and for OpenTelemetry alike.</summary>
/// <param name="Name">Words with dots: <c>clients.connected</c>.</param>
/// <param name="Kind">The kind of the metric.</param>
/// <param name="Unit">The unit of the values.</param>
/// <param name="Help">The metric's description, one sentence.</param>
internal abstract record Metric(string Name, MetricKind Kind, MetricUnit Unit, string Help)
{
    /// <summary>The label that tells the values of one metric apart, or null when it has one value.</summary>
    public string? Label { get; init; }

    /// <summary><c>raftnode_clients_connected</c>, <c>raftnode_network_input_bytes_total</c></summary>
    public string PrometheusName { get; } =
        $"raftnode_{Name.Replace('.', '_')}{Unit.Suffix}{(Kind == MetricKind.Counter ? "_total" : "")}";

    /// <summary><c>raftnode.clients.connected</c></summary>
    public string OpenTelemetryName { get; } = $"raftnode.{Name}";
}

/// <summary>A metric of numbers; <c>Read</c> answers them, each with the value of its label.</summary>
internal sealed record NumberMetric(
    string Name, MetricKind Kind, MetricUnit Unit, string Help, Func<ServerMetrics, IEnumerable<(string? Label, double Value)>> Read)
    : Metric(Name, Kind, Unit, Help);

/// <summary>A metric of times, counted by how long they were; <c>Read</c> answers them, each with the value of its label.</summary>
internal sealed record DurationMetric(
    string Name, string Help, Func<ServerMetrics, IEnumerable<(string? Label, DurationMetrics Durations)>> Read)
    : Metric(Name, MetricKind.Duration, MetricUnit.Seconds, Help);

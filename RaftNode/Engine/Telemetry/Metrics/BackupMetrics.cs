namespace RaftNode.Telemetry.Metrics;

/// <summary>Holds the backup metrics of a Raft group, as reported by the leader.</summary>
internal sealed record BackupMetrics(bool IsFailing, double LagSeconds, long Failures, int Gaps)
{
    public static IEnumerable<Metric> Rows =>
    [
        Row("failing", MetricKind.Gauge, MetricUnit.Truth, "Whether the backup is failing or overdue.", one => one.IsFailing ? 1 : 0),
        Row("lag", MetricKind.Gauge, MetricUnit.Seconds, "Age of the latest restorable point in time.", one => one.LagSeconds),
        Row("failures", MetricKind.Counter, MetricUnit.Of("failure"), "Number of failed backup operations.", one => one.Failures),
        Row("gaps", MetricKind.Gauge, MetricUnit.Of("gap"), "Number of gaps in the backed-up log.", one => one.Gaps),
    ];

    private static NumberMetric Row(string name, MetricKind kind, MetricUnit unit, string help, Func<BackupMetrics, double> read) =>
        new($"raft.backup.{name}", kind, unit, help, metrics => metrics.Backup is { } backup ? [(null, read(backup))] : []);
}

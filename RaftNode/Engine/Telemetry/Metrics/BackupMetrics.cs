namespace RaftNode.Telemetry.Metrics;

/// <summary>Holds the backup metrics of a Raft group, as reported by the leader.</summary>
internal sealed record BackupMetrics(bool IsFailing, double LagSeconds, long Failures, int Gaps)
{
    public static IEnumerable<Metric> Definitions =>
    [
        Define("failing", MetricKind.Gauge, MetricUnit.Flag, "Whether the backup is failing or overdue.", one => one.IsFailing ? 1 : 0),
        Define("lag", MetricKind.Gauge, MetricUnit.Seconds, "Age of the latest restorable point in time.", one => one.LagSeconds),
        Define("failures", MetricKind.Counter, MetricUnit.Count("failure"), "Number of failed backup operations.", one => one.Failures),
        Define("gaps", MetricKind.Gauge, MetricUnit.Count("gap"), "Number of gaps in the backed-up log.", one => one.Gaps),
    ];

    private static NumberMetric Define(string name, MetricKind kind, MetricUnit unit, string help, Func<BackupMetrics, double> read) =>
        new($"raft.backup.{name}", kind, unit, help, metrics => metrics.Backup is { } backup ? [(null, read(backup))] : []);
}

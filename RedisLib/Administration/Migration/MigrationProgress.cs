using System.Globalization;

namespace RedisLib.Administration.Migration;

/// <summary>The progress of a migration's target. <see cref="ToString"/> describes it in one line.</summary>
/// <param name="Phase">The current phase.</param>
public sealed record MigrationProgress(MigrationPhase Phase)
{
    /// <summary>The bytes of the source's snapshot that the target has received, while it is copying.</summary>
    public long ReceivedBytes { get; init; }

    /// <summary>The size of the snapshot in bytes, or null if the source doesn't announce it.</summary>
    public long? SnapshotBytes { get; init; }

    /// <summary>The percentage of the snapshot that the target has loaded, or null if it is not loading or doesn't report it.</summary>
    public int? LoadedPercent { get; init; }

    /// <summary>The bytes of the source's replication stream that the target lacks, or null until it is following.</summary>
    public long? LagBytes { get; init; }

    /// <summary>The number of keys in all databases of the source.</summary>
    public long SourceKeys { get; init; }

    /// <summary>The number of keys in all databases of the target.</summary>
    public long TargetKeys { get; init; }

    /// <summary>The number of full synchronizations that were seen to start during this wait.</summary>
    public int FullSyncs { get; init; }

    /// <summary>Returns a line such as <c>Copying: 2,048 of 4,096 bytes received, 0 of 100 keys</c>.</summary>
    public override string ToString()
    {
        FormattableString step = this switch
        {
            { LagBytes: { } lag } => $"{lag:N0} bytes behind",
            { Phase: not MigrationPhase.Copying } => $"waiting for the link",
            { LoadedPercent: { } percent } => $"{percent}% loaded",
            { SnapshotBytes: { } total } => $"{ReceivedBytes:N0} of {total:N0} bytes received",
            _ => (FormattableString)$"{ReceivedBytes:N0} bytes received",
        };
        var attempt = FullSyncs > 1 ? $" (full sync {FullSyncs})" : "";
        var culture = CultureInfo.InvariantCulture;
        return string.Create(culture, $"{Phase}: {step.ToString(culture)}, {TargetKeys:N0} of {SourceKeys:N0} keys{attempt}");
    }
}

using System.Globalization;

namespace RedisLib.Administration.Migration;

/// <summary>Represents the progress of a migration. <see cref="ToString"/> returns a one-line summary.</summary>
/// <param name="Phase">The current phase.</param>
public sealed record MigrationProgress(MigrationPhase Phase)
{
    /// <summary>Gets the number of snapshot bytes that the target has received during the copy.</summary>
    public long ReceivedBytes { get; init; }

    /// <summary>Gets the size of the snapshot in bytes, or <see langword="null"/> if the source doesn't report it.</summary>
    public long? SnapshotBytes { get; init; }

    /// <summary>
    /// Gets the percentage of the snapshot that the target has loaded, or <see langword="null"/> if the target is not loading or doesn't
    /// report progress.
    /// </summary>
    public int? LoadedPercent { get; init; }

    /// <summary>
    /// Gets the target's replication lag in bytes, or <see langword="null"/> until the <see cref="MigrationPhase.Following"/> phase.
    /// </summary>
    public long? LagBytes { get; init; }

    /// <summary>Gets the total number of keys in all databases of the source.</summary>
    public long SourceKeys { get; init; }

    /// <summary>Gets the total number of keys in all databases of the target.</summary>
    public long TargetKeys { get; init; }

    /// <summary>Gets the number of full resynchronizations observed while waiting for the target to catch up.</summary>
    public int FullSyncs { get; init; }

    /// <summary>Returns a one-line summary, such as <c>Copying: 2,048 of 4,096 bytes received, 0 of 100 keys</c>.</summary>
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

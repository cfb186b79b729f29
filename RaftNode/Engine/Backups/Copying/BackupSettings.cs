using RaftNode.Backups.Stores;

namespace RaftNode.Backups.Copying;

/// <summary>Holds the <c>raft.backup*</c> settings. Times are in milliseconds.</summary>
internal sealed class BackupSettings
{
    /// <summary>Gets or sets the backup location, or null if backups are disabled.</summary>
    public StoreLocation? Location { get; set; }

    /// <summary>
    /// Gets or sets the interval between log uploads. The default produces about 60,000 objects a week, which an object store can list in
    /// seconds.
    /// </summary>
    public long Interval { get; set; } = 10 * TimeSpan.MillisecondsPerSecond;

    /// <summary>Gets or sets the interval between snapshot uploads, which limits how much of the log a restore has to replay.</summary>
    public long SnapshotInterval { get; set; } = 6 * TimeSpan.MillisecondsPerHour;

    public long Retention { get; set; } = 7 * TimeSpan.MillisecondsPerDay;

    /// <summary>
    /// Gets or sets the number of log bytes that nodes retain so that the backup can catch up after a store outage. The default doesn't
    /// exceed the amount that a busy node normally retains.
    /// </summary>
    public long BacklogBytes { get; set; } = 128L << 20;
}

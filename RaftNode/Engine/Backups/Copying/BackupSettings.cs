using RaftNode.Backups.Stores;

namespace RaftNode.Backups.Copying;

/// <summary>The <c>raft.backup</c> settings. Times are in milliseconds.</summary>
internal sealed class BackupSettings
{
    /// <summary>Null without a backup.</summary>
    public StoreLocation? Location { get; set; }

    /// <summary>The time between copies of the log. The default makes 60,000 objects a week, which a store lists in seconds.</summary>
    public long Interval { get; set; } = 10 * TimeSpan.MillisecondsPerSecond;

    /// <summary>The time between copies of a snapshot, and so the most log that a restore replays.</summary>
    public long SnapshotInterval { get; set; } = 6 * TimeSpan.MillisecondsPerHour;

    public long Retention { get; set; } = 7 * TimeSpan.MillisecondsPerDay;

    /// <summary>The log that members keep for a store that is away. The default is no more than they keep anyway under load.</summary>
    public long BacklogBytes { get; set; } = 128L << 20;
}

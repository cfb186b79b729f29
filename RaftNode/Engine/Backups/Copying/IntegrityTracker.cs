using RaftNode.Backups.Layout;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Backups.Copying;

/// <summary>
/// Tracks which backup objects need verification and which corruption needs repair. This class is used only on the event loop.
/// </summary>
internal sealed class IntegrityTracker(BackupContext context)
{
    /// <summary>
    /// The initial delay when corruption recurs, in milliseconds. The delay doubles each time, to avoid flooding a store that corrupts
    /// every upload.
    /// </summary>
    private const long InitialDelay = 1000;
    private const long MaxDelay = TimeSpan.MillisecondsPerHour;

    private long _logIndex;
    private long _nextPause;
    private long _pausesUntil;

    /// <summary>Gets or sets the time of the current event loop iteration, in Unix milliseconds.</summary>
    public long Now { get; set; }

    /// <summary>Gets the objects that are new or have changed since they were last verified.</summary>
    public HashSet<BackupObject> Unverified { get; } = [];

    /// <summary>Gets a description of the most recent corruption, or null once the repair has been verified.</summary>
    public string? Error { get; private set; }

    /// <summary>Gets the number of times that corrupt or missing objects were detected.</summary>
    public long Findings { get; private set; }

    /// <summary>
    /// Gets the highest log index of any corrupt snapshot. The backup needs an intact snapshot that is at least this recent.
    /// </summary>
    public long SnapshotIndex { get; private set; }

    /// <summary>
    /// Gets or sets the index of the last entry deleted by the retention policy. A listing made during a deletion can show false gaps up to
    /// this index.
    /// </summary>
    public long ExpiredIndex { get; set; }

    /// <inheritdoc cref="BackupListing.Watermark"/>
    public DateTimeOffset? Watermark { get; private set; }

    /// <summary>Gets a value indicating whether verification and snapshot uploads are paused because corruption has recurred.</summary>
    public bool IsPaused => Now < _pausesUntil;

    /// <summary>
    /// Gets a description of corruption that persists after repeated repairs, or null. The value is set only while waiting for the next
    /// attempt.
    /// </summary>
    public string? BlockingError => IsPaused && _nextPause > 2 * InitialDelay ? Error : null;

    public void RetryNow() => _pausesUntil = 0;

    public IEnumerable<(long First, long Last)> GetHoles(BackupCatalog catalog) => catalog.Holes.Where(hole => hole.First > ExpiredIndex);

    /// <summary>Determines whether all corrupt objects have been replaced and the end of the backup can be restored.</summary>
    public bool IsRepaired(BackupCatalog catalog) => catalog.Base?.Index >= SnapshotIndex && catalog.LastIndex >= _logIndex;

    /// <summary>Compares a new listing with the previous catalog and reports any objects that have disappeared.</summary>
    public void Accept(BackupListing listing, BackupCatalog? previous)
    {
        var catalog = listing.Catalog;
        if (previous is not null)
        {
            catalog.MarkDamaged(previous.Damaged);
            ReportLoss(previous, catalog);
        }

        Report(catalog, listing.Damage);
        Watermark = listing.Watermark ?? Watermark;
        Unverified.IntersectWith(catalog.Objects);
        Unverified.UnionWith(listing.Changed);
        if (catalog.Base is { } latest && latest != previous?.Base)
        {
            Unverified.UnionWith(catalog.GetRestoreChain(latest, timestamp: null));
        }
    }

    /// <summary>Marks objects as corrupt, given the error for each object. The uploaders then replace the objects.</summary>
    public void Report(BackupCatalog catalog, IReadOnlyDictionary<BackupObject, string> damage)
    {
        if (damage.Count > 0)
        {
            catalog.MarkDamaged(damage.Keys);
            Report(
                damage.Count == 1 ? damage.Values.First() : $"{damage.Values.First()} ({damage.Count} objects are affected)",
                damage.Keys.Max(one => (one as BackupChunk)?.Snapshot.Index ?? 0),
                damage.Keys.Max(one => (one as LogRange)?.Last ?? 0));
        }
    }

    /// <summary>Records that a repaired backup has passed verification.</summary>
    public void Clear() => (Error, _nextPause) = (null, 0);

    private void ReportLoss(BackupCatalog previous, BackupCatalog catalog)
    {
        if (GetHoles(catalog).Except(previous.Holes).ToList() is [var (first, last), ..])
        {
            Report($"Entries {first} to {last} are missing from the store", snapshotIndex: 0, last);
        }
        else if (catalog.LastIndex < previous.LastIndex)
        {
            Report($"Entries {catalog.LastIndex + 1} to {previous.LastIndex} are missing from the store", 0, previous.LastIndex);
        }
        else if (previous.Base is { Index: var index } && index > (catalog.Base?.Index ?? 0))
        {
            Report($"All or part of the snapshot at index {index} is missing from the store", index, logIndex: 0);
        }
    }

    private void Report(string error, long snapshotIndex, long logIndex)
    {
        (Error, SnapshotIndex, _logIndex) = (error, Math.Max(SnapshotIndex, snapshotIndex), Math.Max(_logIndex, logIndex));
        (_pausesUntil, _nextPause) = (Now + _nextPause, Math.Clamp(2 * _nextPause, InitialDelay, MaxDelay));
        Findings++;
        context.Failed();
        context.Logger.BackupDamaged(error);
    }
}

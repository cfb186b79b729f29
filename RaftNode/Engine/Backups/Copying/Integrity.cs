using RaftNode.Backups.Layout;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Backups.Copying;

/// <summary>Tracks which objects still need verification, and which damage still needs repair. Only the event loop uses it.</summary>
internal sealed class Integrity(CopyContext context)
{
    /// <summary>The pause after damage recurs, in milliseconds. It doubles, so a store that corrupts every upload isn't flooded.</summary>
    private const long FirstPause = 1000;
    private const long LongestPause = TimeSpan.MillisecondsPerHour;

    private long _logIndex;
    private long _nextPause;
    private long _pausesUntil;

    /// <summary>The time of the current step.</summary>
    public long Now { get; set; }

    /// <summary>The objects that are new or have changed since they were last read.</summary>
    public HashSet<BackupObject> Unverified { get; } = [];

    /// <summary>The latest damage, until its repair has been verified.</summary>
    public string? Problem { get; private set; }

    /// <summary>The number of times that damage was found.</summary>
    public long Findings { get; private set; }

    /// <summary>The highest index of a damaged snapshot. The backup needs an intact snapshot that is at least as recent.</summary>
    public long SnapshotIndex { get; private set; }

    /// <summary>The last entry that retention has deleted. A listing during a deletion can show spurious holes up to this entry.</summary>
    public long ExpiredIndex { get; set; }

    /// <inheritdoc cref="Listing.Watermark"/>
    public DateTimeOffset? Watermark { get; private set; }

    /// <summary>Whether verification and new snapshots are paused because damage has recurred.</summary>
    public bool IsPausing => Now < _pausesUntil;

    /// <summary>The damage that repeated repairs have failed to remove, while the next attempt is pending. Otherwise null.</summary>
    public string? Obstacle => IsPausing && _nextPause > 2 * FirstPause ? Problem : null;

    public void RetryAtOnce() => _pausesUntil = 0;

    public IEnumerable<(long First, long Last)> HolesOf(Catalog catalog) => catalog.Holes.Where(hole => hole.First > ExpiredIndex);

    /// <summary>Whether the end of the backup can be restored, and everything that was damaged has been replaced.</summary>
    public bool IsRepaired(Catalog catalog) => catalog.Base?.Index >= SnapshotIndex && catalog.LastIndex >= _logIndex;

    /// <summary>Compares a new listing with the previous catalog, and reports the objects that have disappeared.</summary>
    public void Accept(Listing listing, Catalog? previous)
    {
        var catalog = listing.Catalog;
        if (previous is not null)
        {
            catalog.Exclude(previous.Damaged);
            ReportLoss(previous, catalog);
        }

        Report(catalog, listing.Damage);
        Watermark = listing.Watermark ?? Watermark;
        Unverified.IntersectWith(catalog.Objects);
        Unverified.UnionWith(listing.Changed);
        if (catalog.Base is { } latest && latest != previous?.Base)
        {
            Unverified.UnionWith(catalog.ChainOf(latest, moment: null));
        }
    }

    /// <summary>Marks objects as damaged, each with its error. The copiers then replace them.</summary>
    public void Report(Catalog catalog, IReadOnlyDictionary<BackupObject, string> damage)
    {
        if (damage.Count > 0)
        {
            catalog.Exclude(damage.Keys);
            Report(
                damage.Count == 1 ? damage.Values.First() : $"{damage.Values.First()} ({damage.Count} objects are affected)",
                damage.Keys.Max(one => (one as SnapshotPiece)?.Snapshot.Index ?? 0),
                damage.Keys.Max(one => (one as LogRange)?.Last ?? 0));
        }
    }

    /// <summary>Records that a repaired backup has passed verification.</summary>
    public void Clear() => (Problem, _nextPause) = (null, 0);

    private void ReportLoss(Catalog previous, Catalog catalog)
    {
        if (HolesOf(catalog).Except(previous.Holes).ToList() is [var (first, last), ..])
        {
            Report($"Entries {first} to {last} are missing from the store", snapshotIndex: 0, last);
        }
        else if (catalog.LastIndex < previous.LastIndex)
        {
            Report($"Entries {catalog.LastIndex + 1} to {previous.LastIndex} are missing from the store", 0, previous.LastIndex);
        }
        else if (previous.Base is { Index: var index } && index > (catalog.Base?.Index ?? 0))
        {
            Report($"The snapshot of entry {index}, or a piece of it, is missing from the store", index, logIndex: 0);
        }
    }

    private void Report(string problem, long snapshotIndex, long logIndex)
    {
        (Problem, SnapshotIndex, _logIndex) = (problem, Math.Max(SnapshotIndex, snapshotIndex), Math.Max(_logIndex, logIndex));
        (_pausesUntil, _nextPause) = (Now + _nextPause, Math.Clamp(2 * _nextPause, FirstPause, LongestPause));
        Findings++;
        context.Failed();
        context.Logger.BackupDamaged(problem);
    }
}

using RaftNode.Backups.Layout;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Host.Entries;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Backups.Copying;

/// <summary>
/// Uploads committed log entries in periodic passes, starting after the last entry in the backup store. Each pass ends with a no-op entry,
/// whose timestamp proves that the backup contains all earlier writes even if the group is idle.
/// </summary>
internal sealed class LogCopier(BackupContext context, IntegrityTracker integrity)
{
    /// <summary>
    /// The interval between listings of the store, in milliseconds. Listing periodically detects objects that have disappeared.
    /// </summary>
    private const long ListInterval = TimeSpan.MillisecondsPerHour;

    private readonly RaftCore _core = context.Node.Core;
    private readonly ObjectBuffer _buffer = new();

    /// <summary>
    /// The first index of each gap that this leader has tried to fill. If the same gap reappears, a new snapshot is uploaded instead.
    /// </summary>
    private readonly HashSet<long> _filled = [];
    private (long First, long Last)? _checkedHole;
    private long _listsAt;
    private long _passesAt;
    private long _passEnd;
    private long _bytesAtPass;
    private bool _isListing;

    public BackupJob Job { get; } = new(context.Failed);

    /// <summary>Gets the contents of the backup store, or null until the first listing completes.</summary>
    public BackupCatalog? Catalog { get; private set; }

    /// <summary>Gets a value indicating whether the store has been listed since the last call to <see cref="Refresh"/>.</summary>
    public bool IsFresh => _listsAt > 0 && !_isListing;

    /// <summary>Gets a value indicating whether an upload pass is waiting for the store or for its last entry to be committed.</summary>
    public bool IsBusy => Job.IsRunning || _checkedHole is not null || _passEnd > _core.Commit;

    /// <summary>Gets the time when the listing for the current catalog started.</summary>
    public long ListedAt { get; private set; }

    /// <summary>
    /// Gets a range of entries that is missing from the backup but is still in this node's log, or null if there is none.
    /// </summary>
    public (long First, long Last)? FillableHole => Catalog is null ? null : _checkedHole ?? integrity.GetHoles(Catalog)
        .Where(hole => hole.First > _core.LogStart.Index && hole.Last <= _core.Commit && !_filled.Contains(hole.First))
        .Select(hole => ((long, long)?)hole)
        .FirstOrDefault();

    public void Refresh() => _listsAt = 0;

    /// <summary>Makes the next upload pass start immediately.</summary>
    public void Expedite() => _passesAt = 0;

    public void Step(long now)
    {
        if (!Job.TryFinish(now))
        {
            return;
        }

        if (Catalog is not { } catalog || _isListing || now >= _listsAt)
        {
            (_isListing, _listsAt) = (true, now + ListInterval);
            BeginListing(now);
        }
        else if (_checkedHole is var (from, to))
        {
            _checkedHole = null;
            if (from > _core.LogStart.Index)
            {
                Write(from, to, now);
            }
        }
        else if (FillableHole is var (first, last))
        {
            _filled.RemoveWhere(index => index <= _core.LogStart.Index);
            _filled.Add(first);
            FillHole(catalog, first, last, now);
        }
        else if (catalog.LastIndex >= _passEnd)
        {
            BeginPassIfDue(catalog, now);
        }
        else if (_core.Commit >= _passEnd)
        {
            Copy(catalog, now);
        }
    }

    /// <summary>
    /// Uploads all remaining committed entries synchronously, and returns true if they can be restored. This method doesn't require a
    /// quorum.
    /// </summary>
    public bool TryCopyRemaining(long now, Func<TimeSpan> timeLeft)
    {
        Job.RetryNow();
        while (Job.Wait(timeLeft()) && Job.TryFinish(now))
        {
            if (Catalog is not { } catalog || _isListing)
            {
                BeginListing(now);
            }
            else if (catalog.LastIndex >= _core.Commit)
            {
                return catalog.Base is not null;
            }
            else if (catalog.LastIndex < Math.Max(1, _core.LogStart.Index))
            {
                // Entries after a gap can't be restored without a snapshot, and uploading a snapshot would take too long.
                return false;
            }
            else
            {
                Copy(catalog, now);
            }
        }

        return false;
    }

    private void BeginListing(long now)
    {
        var (previous, damaged, logStart) = (integrity.Watermark, Catalog?.Damaged.ToArray() ?? [], _core.LogStart.Index);
        Job.Begin(async () =>
        {
            var listing = await BackupListing.ReadAsync(context, previous, damaged, logStart, _buffer);
            return () => Accept(listing, now);
        });
    }

    private void Accept(BackupListing listing, long now)
    {
        if (listing.LastIndex > _core.Last.Index || (listing.LastEntry is { } last && !MatchesLog(last)))
        {
            Job.Fail(
                $"The backup of group {context.Group} has entries that are not in this leader's log. If the group was restored from "
                + "disk copies or an earlier group had the same ID, set raft.backup to a different location",
                now);
            return;
        }

        integrity.Accept(listing, Catalog);
        (Catalog, ListedAt, _isListing) = (listing.Catalog, now, false);
    }

    /// <summary>
    /// Determines whether an entry from the backup is consistent with this node's log. This prevents two histories from being mixed in one
    /// backup, which could happen if a group ID is reused or the nodes are restored from disk copies.
    /// </summary>
    private bool MatchesLog(LogEntry entry) => entry.Index < _core.LogStart.Index
        || (_core.Has(entry.Position)
            && (entry.Index == _core.LogStart.Index || _core.Read(entry.Index, maxBytes: 1) is not [var own, ..] || own == entry));

    /// <summary>
    /// Uploads the entries that are missing from a gap, but only if the entry before the gap matches the leader's log. After a rollback,
    /// that entry can belong to an abandoned history.
    /// </summary>
    private void FillHole(BackupCatalog catalog, long first, long last, long now)
    {
        if (catalog.Logs.FirstOrDefault(range => range.Last == first - 1) is not { } before)
        {
            Write(first, last, now);
            return;
        }

        Job.Begin(async () =>
        {
            try
            {
                var previous = (await context.Archive.ReadAsync(context.Group, before, _buffer))[^1];
                return () => _checkedHole = MatchesLog(previous) ? (first, last) : null;
            }
            catch (BackupException exception) when (exception.IsCorruption)
            {
                // Verification will also detect this corrupt object. The gap then starts earlier and is retried.
                return static () => { };
            }
        });
    }

    private void BeginPassIfDue(BackupCatalog catalog, long now)
    {
        // Upload entries covered by the latest snapshot without waiting for the interval, because a restart discards them.
        var execution = context.Node.Execution;
        var isDue = now >= _passesAt || _core.Snapshot.Position.Index > catalog.LastIndex
            || Math.Abs(execution.BytesSinceSnapshot - _bytesAtPass) >= BackupObject.TargetBytes;
        if (isDue && context.Leadership.CanWrite && execution.IsComplete)
        {
            context.Leadership.Propose(EntryWriter.CreateNoOp(now));
            (_passEnd, _passesAt, _bytesAtPass) = (_core.Last.Index, now + context.Settings.Interval, execution.BytesSinceSnapshot);
        }
    }

    private void Copy(BackupCatalog catalog, long now)
    {
        var (copied, before) = (catalog.LastIndex, catalog.LastRun);
        var first = 1 + (copied > 0 && copied >= _core.LogStart.Index ? copied : _core.Snapshot.Position.Index);
        if (first > _core.Commit)
        {
            (_passEnd, _passesAt) = (0, 0);
            return;
        }

        Write(first, _core.Commit, now, () =>
        {
            if (before is not null && first > copied + 1)
            {
                context.Logger.BackupHasGap(copied + 1, first - 1, IsoTimestamp.Format(before.Time));
            }
        });
    }

    /// <summary>Uploads one log object that contains as many entries of a committed range as fit.</summary>
    private void Write(long first, long last, long now, Action? written = null)
    {
        if (_core.Read(first, BackupObject.TargetBytes) is not { } read)
        {
            Job.Fail($"Failed to read entry {first} from this node's disk. Run RAFT.TRANSFER_LEADER to choose another leader", now);
            return;
        }

        var entries = Array.FindAll(read, entry => entry.Index <= last);
        Job.Begin(async () =>
        {
            var range = new LogRange(first, entries[^1].Index, entries.Max(EntryReader.GetTime));
            var content = ObjectCodec.Encode(entries, _buffer.Reset());

            // Release the entries, so that a slow upload doesn't keep them alive after the log cache has evicted them.
            entries = [];
            await context.Archive.WriteAsync(range.GetName(context.Group), content);
            return () =>
            {
                written?.Invoke();
                Catalog!.Add(range);
                integrity.Unverified.Add(range);
                Job.Error = null;
            };
        });
    }
}

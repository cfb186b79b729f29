using RaftNode.Backups.Layout;
using RaftNode.Consensus.Entries;
using RaftNode.Observability;
using RaftNode.Raft;
using RaftNode.Raft.Log;

namespace RaftNode.Backups.Copying;

/// <summary>
/// Copies committed entries in passes, from where the store's own list ends. Each pass ends with an empty entry, whose time proves that
/// the backup lacks no earlier write, even in a quiet group.
/// </summary>
internal sealed class LogCopier(CopyContext context)
{
    /// <summary>The store is listed again after this many milliseconds, so that objects which have vanished are noticed.</summary>
    private const long ListInterval = TimeSpan.MillisecondsPerHour;

    private readonly RaftMember _core = context.Node.Core;
    private long _listsAt;
    private long _passesAt;
    private long _passEnd;
    private long _bytesAtPass;
    private bool _isListing;

    public Job Job { get; } = new(context.Failed);

    /// <summary>The content of the store; null until it is listed.</summary>
    public Catalog? Catalog { get; private set; }

    /// <summary>Whether the catalog was listed after the last <see cref="Refresh"/>.</summary>
    public bool IsFresh => _listsAt > 0 && !_isListing;

    /// <summary>Whether a pass waits for the store or for its last entry's commit.</summary>
    public bool IsBusy => Job.IsRunning || _passEnd > _core.Commit;

    public void Refresh() => _listsAt = 0;

    /// <summary>Has the next pass begin at once.</summary>
    public void Hasten() => _passesAt = 0;

    public void Step(long now)
    {
        if (!Job.TryFinish(now))
        {
            return;
        }

        if (Catalog is not { } catalog || _isListing || now >= _listsAt)
        {
            (_isListing, _listsAt) = (true, now + ListInterval);
            Job.Begin(() => ListAsync(now));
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

    /// <summary>Blocks while it copies all committed entries, and returns whether they can be restored. It needs no majority.</summary>
    public bool TryCopyRest(long now, Func<TimeSpan> timeLeft)
    {
        Job.RetryAtOnce();
        while (Job.Wait(timeLeft()) && Job.TryFinish(now))
        {
            if (Catalog is not { } catalog || _isListing)
            {
                Job.Begin(() => ListAsync(now));
            }
            else if (catalog.LastIndex >= _core.Commit)
            {
                return catalog.Base is not null;
            }
            else if (catalog.LastIndex < Math.Max(1, _core.LogStart.Index))
            {
                // Entries after a gap are useless without a snapshot, which takes too long.
                return false;
            }
            else
            {
                Copy(catalog, now);
            }
        }

        return false;
    }

    private async Task<Action> ListAsync(long now)
    {
        var catalog = Catalog.Of(await context.Archive.ListAsync(context.Group));
        var last = catalog.After(catalog.LastIndex - 1).FirstOrDefault() is { } range
            ? (await context.Archive.ReadAsync(context.Group, range))[^1]
            : null;
        return () =>
        {
            if (last is null || FitsLog(last))
            {
                (Catalog, _isListing) = (catalog, false);
                return;
            }

            Job.Fail(
                $"The backup of group {context.Group} has entries that this leader lacks. If an earlier group had the same id, "
                + "set raft.backup to another location",
                now);
        };
    }

    /// <summary>RAFT.CLUSTER takes any id, and folders can be put back from copies. Two histories must not mix in one backup.</summary>
    private bool FitsLog(LogEntry entry) => entry.Index < _core.LogStart.Index
        || (_core.Has(entry.Position)
            && (entry.Index == _core.LogStart.Index || _core.Read(entry.Index, maxBytes: 1) is not [var own, ..] || own == entry));

    private void BeginPassIfDue(Catalog catalog, long now)
    {
        // A restart forgets the entries before the latest snapshot, so those do not wait for the interval.
        var execution = context.Node.Execution;
        var isDue = now >= _passesAt || _core.Snapshot.Position.Index > catalog.LastIndex
            || Math.Abs(execution.BytesSinceSnapshot - _bytesAtPass) >= BackupObject.FullBytes;
        if (isDue && context.Lead.MayWrite && execution.IsComplete)
        {
            context.Lead.Propose(EntryWriter.Empty(now));
            (_passEnd, _passesAt, _bytesAtPass) = (_core.Last.Index, now + context.Settings.Interval, execution.BytesSinceSnapshot);
        }
    }

    private void Copy(Catalog catalog, long now)
    {
        var copied = catalog.LastIndex;
        var first = 1 + (copied > 0 && copied >= _core.LogStart.Index ? copied : _core.Snapshot.Position.Index);
        if (first > _core.Commit)
        {
            (_passEnd, _passesAt) = (0, 0);
            return;
        }

        if (_core.Read(first, BackupObject.FullBytes) is not { } read)
        {
            Job.Fail($"Entry {first} cannot be read from this member's disk. Hand over with RAFT.TRANSFER_LEADER", now);
            return;
        }

        var entries = Array.FindAll(read, entry => entry.Index <= _core.Commit);
        Job.Begin(async () =>
        {
            var range = new LogRange(first, entries[^1].Index, entries.Max(EntryReader.TimeOf));
            await context.Archive.WriteAsync(range.NameIn(context.Group), ObjectCodec.Encode(entries));
            return () =>
            {
                if (catalog.LastRun is { } before && first > copied + 1)
                {
                    context.Logger.BackupHasGap(copied + 1, first - 1, Moment.Text(before.Time));
                }

                catalog.Add(range);
                Job.Problem = null;
            };
        });
    }
}

namespace RaftNode.Backups.Layout;

/// <summary>The moments from one to another, both included, that a backup can restore.</summary>
internal readonly record struct BackupWindow(long From, long Until)
{
    public override string ToString() => $"{Moment.Text(From)}/{Moment.Text(Until)}";
}

/// <summary>The content of one group's backup, as the names of its objects tell it.</summary>
internal sealed class Catalog
{
    private readonly List<LogRange> _logs = [];
    private readonly SnapshotPiece[] _pieces;

    /// <summary>The log objects, joined where no entry is missing between them. Objects of two leaders may overlap.</summary>
    private readonly List<LogRange> _runs = [];

    /// <summary>The snapshots that have all their pieces, oldest first.</summary>
    private readonly BackupSnapshot[] _snapshots;

    public Catalog(IReadOnlyCollection<BackupObject> objects)
    {
        _pieces = [.. objects.OfType<SnapshotPiece>()];
        _snapshots =
        [
            .. from found in _pieces.CountBy(piece => piece.Snapshot)
               where found.Value == found.Key.Pieces
               orderby found.Key.Time, found.Key.Index
               select found.Key,
        ];
        foreach (var range in objects.OfType<LogRange>().OrderBy(range => range.First))
        {
            Add(range);
        }
    }

    /// <summary>The latest entries that follow each other; null without any.</summary>
    public LogRange? LastRun => _runs.LastOrDefault();

    public long LastIndex => LastRun?.Last ?? 0;

    /// <summary>The latest snapshot that the latest entries continue; null if they cannot be restored.</summary>
    public BackupSnapshot? Base => LastRun is { } run ? BasesOf(run).LastOrDefault() : null;

    /// <summary>A window ends a millisecond before its last entry, since the next entry may have the same time.</summary>
    public IReadOnlyList<BackupWindow> Windows =>
    [
        .. from run in _runs
           from first in BasesOf(run).Take(1)
           where first.Time < run.Time
           select new BackupWindow(first.Time, run.Time - 1),
    ];

    public int Gaps => Math.Max(0, _runs.Count - 1);

    public static Catalog Of(IEnumerable<string> names) => new([.. names.Select(BackupObject.Parse).OfType<BackupObject>()]);

    public Catalog Without(LogRange range) => new([.. _pieces, .. _logs.Where(other => other != range)]);

    /// <summary>Notes a log object that begins no earlier than the others.</summary>
    public void Add(LogRange range)
    {
        _logs.Add(range);
        if (LastRun is { } run && range.First <= run.Last + 1)
        {
            _runs[^1] = run with { Last = Math.Max(run.Last, range.Last), Time = Math.Max(run.Time, range.Time) };
        }
        else
        {
            _runs.Add(range);
        }
    }

    /// <summary>Returns the snapshots from which the log leads to a moment, latest first. Null means the end of the backup.</summary>
    public IReadOnlyList<BackupSnapshot> BasesFor(long? moment) =>
        (moment is null ? LastRun : _runs.Find(run => moment < run.Time)) is { } found
            ? [.. BasesOf(found).Where(snapshot => moment is null || snapshot.Time <= moment).Reverse()]
            : [];

    /// <summary>Returns the log objects with the entries after an index, up to the next gap.</summary>
    public IEnumerable<LogRange> After(long index)
    {
        foreach (var range in _logs)
        {
            if (range.Continues(index) && range.Last > index)
            {
                index = range.Last;
                yield return range;
            }
        }
    }

    /// <summary>Returns the time that lies a duration before the log's end. A step between two objects counts up to a limit.</summary>
    public long TimeBeforeEnd(long duration, long longestStep)
    {
        var time = LastRun?.Time ?? 0;
        foreach (var earlier in _logs.Select(range => range.Time).Where(one => one > 0).OrderDescending())
        {
            var step = Math.Clamp(time - earlier, 0, longestStep);
            if (step >= duration)
            {
                break;
            }

            (time, duration) = (earlier, duration - step);
        }

        return time - duration;
    }

    /// <summary>Returns the objects that no moment from a time on needs. Deleted in this order, they never leave a gap.</summary>
    public IReadOnlyList<BackupObject> NeedlessFrom(long time)
    {
        var bases = _runs.SelectMany(BasesOf).ToList();
        if (bases.FindLast(snapshot => snapshot.Time <= time) is not { } kept)
        {
            return [];
        }

        return [.. _pieces.Where(piece => piece.Snapshot.Time < kept.Time), .. _logs.Where(range => range.Last < kept.Index)];
    }

    /// <summary>Names the moments that can be restored, and all that is missing.</summary>
    public override string ToString() => string.Join("; ", (IEnumerable<string>)
    [
        Windows is [_, ..] windows ? $"it covers {string.Join(" and ", windows)}" : "it covers no moment",
        .. _runs.Zip(_runs.Skip(1), (run, next) => $"entries {run.Last + 1} to {next.First - 1} are missing"),
        .. _runs.Where(run => !BasesOf(run).Any()).Select(run => $"entries {run.First} to {run.Last} follow no complete snapshot"),
        .. _pieces.Select(piece => piece.Snapshot).Except(_snapshots).Select(some => $"the snapshot of entry {some.Index} lacks pieces"),
    ]);

    private IEnumerable<BackupSnapshot> BasesOf(LogRange run) => _snapshots.Where(snapshot => run.Continues(snapshot.Index));
}

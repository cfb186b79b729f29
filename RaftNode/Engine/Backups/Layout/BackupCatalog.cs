namespace RaftNode.Backups.Layout;

/// <summary>Represents an inclusive time range that a backup can restore.</summary>
internal readonly record struct BackupWindow(long From, long Until)
{
    public override string ToString() => $"{IsoTimestamp.Format(From)}/{IsoTimestamp.Format(Until)}";
}

/// <summary>
/// Describes the contents of one Raft group's backup, based on the names of its objects. Corrupt objects are treated as missing.
/// </summary>
internal sealed class BackupCatalog
{
    private readonly List<LogRange> _logs;
    private readonly List<BackupChunk> _chunks;
    private readonly HashSet<BackupObject> _damaged = [];

    /// <summary>The log objects, merged into runs of consecutive entries. Objects uploaded by different leaders can overlap.</summary>
    private readonly List<LogRange> _runs = [];

    /// <summary>The snapshots for which all chunks are present, oldest first.</summary>
    private BackupSnapshot[] _snapshots = [];

    public BackupCatalog(IReadOnlyCollection<BackupObject> objects)
    {
        (_logs, _chunks) = ([.. objects.OfType<LogRange>()], [.. objects.OfType<BackupChunk>()]);
        Rebuild();
    }

    /// <summary>Gets the objects that exist in the store but are known to be unusable.</summary>
    public IReadOnlySet<BackupObject> Damaged => _damaged;

    /// <summary>Gets all objects in the store, including corrupt objects.</summary>
    public IEnumerable<BackupObject> Objects => _chunks.Concat<BackupObject>(_logs).Concat(_damaged);

    /// <summary>Gets the usable log objects, ordered by their first index.</summary>
    public IReadOnlyList<LogRange> Logs => _logs;

    /// <summary>Gets the most recent run of consecutive entries, or null if the backup has no entries.</summary>
    public LogRange? LastRun => _runs.LastOrDefault();

    public long LastIndex => LastRun?.Last ?? 0;

    /// <summary>
    /// Gets the latest snapshot on top of which the most recent entries can be replayed, or null if those entries can't be restored.
    /// </summary>
    public BackupSnapshot? Base => LastRun is { } run ? GetBases(run).LastOrDefault() : null;

    /// <summary>
    /// Gets the time ranges that can be restored. Each range ends one millisecond before its last entry, because the next entry could have
    /// the same timestamp.
    /// </summary>
    public IReadOnlyList<BackupWindow> Windows =>
    [
        .. from run in _runs
           from first in GetBases(run).Take(1)
           where first.Time < run.Time
           select new BackupWindow(first.Time, run.Time - 1),
    ];

    public int Gaps => Math.Max(0, _runs.Count - 1);

    /// <summary>Gets the ranges of entries that are missing between a snapshot or a run of entries and the next run.</summary>
    public IEnumerable<(long First, long Last)> Holes =>
        from end in _snapshots.Select(snapshot => snapshot.Index).Where(index => !_runs.Exists(run => run.Continues(index)))
            .Concat(_runs.Select(run => run.Last))
        let next = _runs.Find(run => run.First > end + 1)
        where next is not null
        select (end + 1, next.First - 1);

    /// <summary>Adds an object that was uploaded or verified as intact.</summary>
    public void Add(BackupObject intact)
    {
        _damaged.Remove(intact);
        switch (intact)
        {
            case LogRange range when range.First > LastIndex:
                _logs.Add(range);
                Join(range);
                break;
            case LogRange range when !_logs.Contains(range):
                _logs.Add(range);
                Rebuild();
                break;
            case BackupChunk chunk when !_chunks.Contains(chunk):
                _chunks.Add(chunk);
                Rebuild();
                break;
        }
    }

    /// <summary>Marks objects as corrupt. Objects that aren't in the store are ignored.</summary>
    public void MarkDamaged(IEnumerable<BackupObject> damaged)
    {
        if (damaged.ToHashSet() is { Count: > 0 } wanted)
        {
            _damaged.UnionWith([.. Objects.Where(wanted.Contains)]);
            _logs.RemoveAll(wanted.Contains);
            _chunks.RemoveAll(wanted.Contains);
            Rebuild();
        }
    }

    /// <summary>
    /// Returns the objects needed to restore from a snapshot to the specified time, or to the end of the log if the time is null.
    /// </summary>
    public IEnumerable<BackupObject> GetRestoreChain(BackupSnapshot snapshot, long? timestamp)
    {
        for (var number = 1; number <= snapshot.ChunkCount; number++)
        {
            yield return new BackupChunk(snapshot, number);
        }

        foreach (var range in GetLogsAfter(snapshot.Index))
        {
            yield return range;
            if (range.Time > timestamp)
            {
                break;
            }
        }
    }

    /// <summary>Returns the latest restorable snapshot at or before the specified time, or null if there is none.</summary>
    public BackupSnapshot? FindBase(long time) => _runs.SelectMany(GetBases).LastOrDefault(snapshot => snapshot.Time <= time);

    /// <summary>
    /// Returns the snapshots from which the log can be replayed to the specified time, latest first. A null time means the end of the
    /// backup.
    /// </summary>
    public IReadOnlyList<BackupSnapshot> FindBases(long? timestamp) =>
        (timestamp is null ? LastRun : _runs.Find(run => timestamp < run.Time)) is { } found
            ? [.. GetBases(found).Where(snapshot => timestamp is null || snapshot.Time <= timestamp).Reverse()]
            : [];

    /// <summary>Returns the log objects that contain the entries after the specified index, up to the next gap.</summary>
    public IEnumerable<LogRange> GetLogsAfter(long index)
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

    /// <summary>
    /// Returns the time that is <paramref name="duration"/> before the end of the log. The interval between two consecutive objects counts
    /// as at most <paramref name="maxStep"/>.
    /// </summary>
    public long TimeBeforeEnd(long duration, long maxStep)
    {
        var time = LastRun?.Time ?? 0;
        foreach (var earlier in _logs.Select(range => range.Time).Where(one => one > 0).OrderDescending())
        {
            var step = Math.Clamp(time - earlier, 0, maxStep);
            if (step >= duration)
            {
                break;
            }

            (time, duration) = (earlier, duration - step);
        }

        return time - duration;
    }

    /// <summary>
    /// Returns the objects that aren't needed to restore the specified time or any later time. Deleting them in the returned order never
    /// leaves a gap.
    /// </summary>
    public IReadOnlyList<BackupObject> GetExpired(long time) => FindBase(time) is not { } kept ? [] :
    [
        .. Objects.OfType<BackupChunk>().Where(chunk => chunk.Snapshot.Time < kept.Time),
        .. Objects.OfType<LogRange>().Where(range => range.Last < kept.Index),
    ];

    /// <summary>Describes the restorable time ranges and any missing data.</summary>
    public override string ToString() => string.Join("; ", (IEnumerable<string>)
    [
        Windows is [_, ..] windows ? $"it covers {string.Join(" and ", windows)}" : "it has no restorable point in time",
        .. _runs.Zip(_runs.Skip(1), (run, next) => $"entries {run.Last + 1} to {next.First - 1} are missing"),
        .. _runs.Where(run => !GetBases(run).Any()).Select(run => $"entries {run.First} to {run.Last} have no complete base snapshot"),
        .. _chunks.Select(chunk => chunk.Snapshot).Except(_snapshots).Select(some => $"the snapshot at index {some.Index} is incomplete"),
    ]);

    private IEnumerable<BackupSnapshot> GetBases(LogRange run) => _snapshots.Where(snapshot => run.Continues(snapshot.Index));

    private void Rebuild()
    {
        _snapshots =
        [
            .. from found in _chunks.CountBy(chunk => chunk.Snapshot)
               where found.Value == found.Key.ChunkCount
               orderby found.Key.Time, found.Key.Index
               select found.Key,
        ];
        _logs.Sort((one, other) => (one.First, -one.Last).CompareTo((other.First, -other.Last)));
        _runs.Clear();
        _logs.ForEach(Join);
    }

    private void Join(LogRange range)
    {
        if (LastRun is { } run && range.First <= run.Last + 1)
        {
            _runs[^1] = run with { Last = Math.Max(run.Last, range.Last), Time = Math.Max(run.Time, range.Time) };
        }
        else
        {
            _runs.Add(range);
        }
    }
}

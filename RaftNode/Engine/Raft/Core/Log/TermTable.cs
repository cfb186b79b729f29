namespace RaftNode.Raft.Core.Log;

/// <summary>
/// Maps log indexes to terms, including for entries that are no longer in memory. Terms never decrease along the log, so the table stores
/// only the first index of each term.
/// </summary>
internal sealed class TermTable
{
    private readonly List<(long First, long Term)> _runs = [];
    private int _start;

    /// <summary>Clears the table and restarts it at the position immediately before the first entry.</summary>
    public void Reset(LogPosition start)
    {
        _runs.Clear();
        _start = 0;
        _runs.Add((start.Index, start.Term));
    }

    /// <summary>Records the term of a newly appended entry.</summary>
    public void Append(LogPosition position)
    {
        Invariant.Assert(position.Term >= _runs[^1].Term, "terms must not decrease within the log");
        if (position.Term > _runs[^1].Term)
        {
            _runs.Add((position.Index, position.Term));
        }
    }

    /// <summary>Removes the terms of the entry at the specified index and all later entries.</summary>
    public void TruncateFrom(long index)
    {
        while (_runs.Count > _start + 1 && _runs[^1].First >= index)
        {
            _runs.RemoveAt(_runs.Count - 1);
        }
    }

    /// <summary>Removes the terms of the entries before the specified index.</summary>
    public void Compact(long index)
    {
        var run = FindRun(index);
        _runs[run] = (index, _runs[run].Term);
        _start = run;
        if (_start > _runs.Count / 2)
        {
            _runs.RemoveRange(0, _start);
            _start = 0;
        }
    }

    /// <summary>Returns the term of the entry at the specified index, which must be in the log.</summary>
    public long TermAt(long index) => _runs[FindRun(index)].Term;

    /// <summary>
    /// Finds the last entry whose index and term don't exceed the specified values. If there is no such entry, returns a position before
    /// the start of the log.
    /// </summary>
    public LogPosition FindLast(long index, long term)
    {
        for (var run = FindRun(index); run >= _start; run--)
        {
            if (_runs[run].Term <= term)
            {
                return new LogPosition(_runs[run].Term, index);
            }

            index = _runs[run].First - 1;
        }

        return new LogPosition(0, index);
    }

    /// <summary>
    /// Finds the run of same-term entries that contains the specified index. The search goes backward because most lookups are for the last
    /// two terms.
    /// </summary>
    private int FindRun(long index)
    {
        var run = _runs.Count - 1;
        while (run > _start && _runs[run].First > index)
        {
            run--;
        }

        return run;
    }
}

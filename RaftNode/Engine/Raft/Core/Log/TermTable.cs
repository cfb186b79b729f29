namespace RaftNode.Raft.Core.Log;

/// <summary>
/// The term of each entry, even after its payload has left memory. One row for each term is enough, since terms only rise along the log.
/// </summary>
internal sealed class TermTable
{
    private readonly List<(long First, long Term)> _runs = [];
    private int _start;

    /// <summary>Begins anew with the position before the first entry.</summary>
    public void Reset(LogPosition start)
    {
        _runs.Clear();
        _start = 0;
        _runs.Add((start.Index, start.Term));
    }

    /// <summary>Takes the next entry.</summary>
    public void Append(LogPosition position)
    {
        Invariant.Holds(position.Term >= _runs[^1].Term, "terms rise along the log");
        if (position.Term > _runs[^1].Term)
        {
            _runs.Add((position.Index, position.Term));
        }
    }

    /// <summary>Forgets the entry at this index and all that follow.</summary>
    public void TruncateFrom(long index)
    {
        while (_runs.Count > _start + 1 && _runs[^1].First >= index)
        {
            _runs.RemoveAt(_runs.Count - 1);
        }
    }

    /// <summary>Forgets the terms of entries below this one.</summary>
    public void Compact(long index)
    {
        var run = RunOf(index);
        _runs[run] = (index, _runs[run].Term);
        _start = run;
        if (_start > _runs.Count / 2)
        {
            _runs.RemoveRange(0, _start);
            _start = 0;
        }
    }

    /// <summary>The term at an index that the log has.</summary>
    public long TermAt(long index) => _runs[RunOf(index)].Term;

    /// <summary>The last entry up to an index with at most the given term; else a position before all known entries.</summary>
    public LogPosition LastUpTo(long index, long term)
    {
        for (var run = RunOf(index); run >= _start; run--)
        {
            if (_runs[run].Term <= term)
            {
                return new LogPosition(_runs[run].Term, index);
            }

            index = _runs[run].First - 1;
        }

        return new LogPosition(0, index);
    }

    /// <summary>Nearly always the last one or the one before it is asked for.</summary>
    private int RunOf(long index)
    {
        var run = _runs.Count - 1;
        while (run > _start && _runs[run].First > index)
        {
            run--;
        }

        return run;
    }
}

namespace RaftNode.Raft.Core.Membership;

/// <summary>
/// Tracks the membership changes in the log. The latest membership applies even before it is committed. If its entry is truncated, the
/// previous membership applies again (Raft thesis 4.1).
/// </summary>
internal sealed class MembershipHistory
{
    private readonly List<(long Index, MemberSet Members)> _sets = [];

    /// <summary>Gets the membership that is currently in effect.</summary>
    public MemberSet Current => _sets[^1].Members;

    /// <summary>Gets the index of the log entry or snapshot that defined the current membership.</summary>
    public long CurrentIndex => _sets[^1].Index;

    /// <summary>Clears the history and restarts it with the membership from a snapshot.</summary>
    public void Reset(long index, MemberSet members)
    {
        _sets.Clear();
        _sets.Add((index, members));
    }

    /// <summary>Records the membership from a newly appended log entry.</summary>
    public void Append(long index, MemberSet members)
    {
        Invariant.Assert(index > CurrentIndex, "membership changes must be appended in log order");
        _sets.Add((index, members));
    }

    /// <summary>Removes the membership changes at or after the specified index.</summary>
    /// <returns>True if any membership change was removed.</returns>
    public bool TruncateFrom(long index)
    {
        var before = _sets.Count;
        while (_sets.Count > 1 && _sets[^1].Index >= index)
        {
            _sets.RemoveAt(_sets.Count - 1);
        }

        return _sets.Count != before;
    }

    /// <summary>Returns the membership that was in effect at the specified index.</summary>
    public MemberSet At(long index)
    {
        var offset = _sets.FindLastIndex(set => set.Index <= index);
        Invariant.Assert(offset >= 0, "the membership must not be requested for a compacted index");
        return _sets[offset].Members;
    }

    /// <summary>Discards the memberships that are older than the membership in effect at the specified index.</summary>
    public void Compact(long index)
    {
        var offset = _sets.FindLastIndex(set => set.Index <= index);
        if (offset > 0)
        {
            _sets.RemoveRange(0, offset);
        }
    }

    /// <summary>Replaces the history up to the specified index with the membership from a snapshot. Later changes are kept.</summary>
    public void ReplaceUpTo(long index, MemberSet members)
    {
        _sets.RemoveAll(set => set.Index <= index);
        _sets.Insert(0, (index, members));
    }
}

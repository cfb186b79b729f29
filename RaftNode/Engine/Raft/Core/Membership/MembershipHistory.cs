namespace RaftNode.Raft.Core.Membership;

/// <summary>
/// The sets of members along the log. The last one is in force, committed or not; when it is truncated, the one before is again (Raft
/// thesis 4.1).
/// </summary>
internal sealed class MembershipHistory
{
    private readonly List<(long Index, MemberSet Members)> _sets = [];

    /// <summary>The members that count now.</summary>
    public MemberSet Current => _sets[^1].Members;

    /// <summary>The index of the entry that named them, or of the snapshot.</summary>
    public long CurrentIndex => _sets[^1].Index;

    /// <summary>Begins anew, with the members of a snapshot.</summary>
    public void Reset(long index, MemberSet members)
    {
        _sets.Clear();
        _sets.Add((index, members));
    }

    /// <summary>Takes the set of an entry that was appended.</summary>
    public void Append(long index, MemberSet members)
    {
        Invariant.Holds(index > CurrentIndex, "changes of members follow each other along the log");
        _sets.Add((index, members));
    }

    /// <summary>Forgets the sets of entries from this index on.</summary>
    /// <returns>Whether others are in force now.</returns>
    public bool TruncateFrom(long index)
    {
        var before = _sets.Count;
        while (_sets.Count > 1 && _sets[^1].Index >= index)
        {
            _sets.RemoveAt(_sets.Count - 1);
        }

        return _sets.Count != before;
    }

    /// <summary>The members as of an entry.</summary>
    public MemberSet At(long index)
    {
        var place = _sets.FindLastIndex(set => set.Index <= index);
        Invariant.Holds(place >= 0, "the members of an entry below the log are not asked for");
        return _sets[place].Members;
    }

    /// <summary>Drops the sets before the one in force at this index.</summary>
    public void Compact(long index)
    {
        var place = _sets.FindLastIndex(set => set.Index <= index);
        if (place > 0)
        {
            _sets.RemoveRange(0, place);
        }
    }

    /// <summary>Takes the members of a snapshot. Only the changes after its position stay (F3).</summary>
    public void ReplaceUpTo(long index, MemberSet members)
    {
        _sets.RemoveAll(set => set.Index <= index);
        _sets.Insert(0, (index, members));
    }
}

using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Core.Roles;

/// <summary>The entries that a leader adds to its log, and the size of those that wait to be committed.</summary>
internal sealed class LeaderLog(MemberState state)
{
    private long _start;
    private long _uncommittedBytes;

    /// <summary>The index of the first entry of the term.</summary>
    public long Start => _start;

    /// <summary>Whether an entry of this term is committed. Only then does the leader know the commit index (Raft paper 8).</summary>
    public bool IsEstablished => state.Commit >= _start;

    /// <summary>The term begins, with an entry without which nothing of earlier terms can be committed (Raft paper 5.4.2).</summary>
    public void Begin()
    {
        for (var index = Math.Max(state.Commit + 1, state.Log.FirstCached); index <= state.Log.Last.Index; index++)
        {
            _uncommittedBytes += state.Log.Cached(index).Size;
        }

        _start = Append(EntryKind.TermStart, ReadOnlyMemory<byte>.Empty).Index;
    }

    /// <summary>Whether an entry fits. An entry of any size fits while no other one is uncommitted.</summary>
    public bool HasRoom(int bytes) =>
        state.Commit == state.Log.Last.Index || _uncommittedBytes + bytes + LogEntry.OverheadBytes <= state.Settings.UncommittedBytes;

    public LogPosition Append(EntryKind kind, ReadOnlyMemory<byte> payload)
    {
        var entry = new LogEntry(new LogPosition(state.Term, state.Log.Last.Index + 1), kind, payload);
        state.Append(entry);
        _uncommittedBytes += entry.Size;
        return entry.Position;
    }

    /// <summary>Commits up to the index that a majority has on disk, if the rules allow it.</summary>
    /// <returns>Whether the commit index has advanced.</returns>
    public bool Commit(long agreed)
    {
        if (agreed <= state.Commit || !state.Settings.Rules.IsCommittedByCount(state.Log.PositionOf(agreed).Term, state.Term))
        {
            return false;
        }

        _uncommittedBytes -= state.AdvanceCommit(agreed);
        return true;
    }
}

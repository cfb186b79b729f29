using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Appends the leader's entries to the log and tracks the total size of the uncommitted entries.</summary>
internal sealed class LeaderLog(RaftState state)
{
    private long _start;
    private long _uncommittedBytes;

    /// <summary>Gets the index of the first entry in the leader's term.</summary>
    public long Start => _start;

    /// <summary>
    /// Gets a value indicating whether an entry from the current term is committed. Until then, the leader's commit index may be out of
    /// date (Raft paper 8).
    /// </summary>
    public bool IsEstablished => state.Commit >= _start;

    /// <summary>
    /// Starts the term by appending a no-op entry. Committing this entry also commits the entries from earlier terms (Raft paper 5.4.2).
    /// </summary>
    public void Begin()
    {
        for (var index = Math.Max(state.Commit + 1, state.Log.FirstCached); index <= state.Log.Last.Index; index++)
        {
            _uncommittedBytes += state.Log.GetCached(index).Size;
        }

        _start = Append(EntryKind.TermStart, ReadOnlyMemory<byte>.Empty).Index;
    }

    /// <summary>
    /// Determines whether a new entry fits within the limit on uncommitted data. An entry of any size is allowed if all earlier entries are
    /// committed.
    /// </summary>
    public bool HasRoom(int bytes) =>
        state.Commit == state.Log.Last.Index || _uncommittedBytes + bytes + LogEntry.OverheadBytes <= state.Settings.UncommittedBytes;

    public LogPosition Append(EntryKind kind, ReadOnlyMemory<byte> payload)
    {
        var entry = new LogEntry(new LogPosition(state.Term, state.Log.Last.Index + 1), kind, payload);
        state.Append(entry);
        _uncommittedBytes += entry.Size;
        return entry.Position;
    }

    /// <summary>Advances the commit index to the index that a majority has persisted, if the commit rules allow it.</summary>
    /// <returns>True if the commit index advanced.</returns>
    public bool Commit(long quorumIndex)
    {
        if (quorumIndex <= state.Commit || !state.Settings.Rules.CanCommit(state.Log.GetPosition(quorumIndex).Term, state.Term))
        {
            return false;
        }

        _uncommittedBytes -= state.AdvanceCommit(quorumIndex);
        return true;
    }
}

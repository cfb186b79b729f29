using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;

namespace Simulation.Checkers;

/// <summary>
/// Checks invariant I4, which covers the Log Matching, State Machine Safety and Leader Completeness properties in figure 3 of the Raft
/// paper. Entries with the same index and term are identical on all nodes, and every leader has all committed entries.
/// </summary>
internal sealed class LogMatching
{
    private readonly Dictionary<LogPosition, (LogPosition Previous, LogEntry Entry)> _entries = [];
    private readonly Dictionary<long, (LogPosition Position, long Term)> _committed = [];

    /// <summary>Gets the highest commit index observed on any node.</summary>
    public long Committed { get; private set; }

    /// <summary>Records an appended entry and verifies that the entry and its predecessor's position are the same on all nodes.</summary>
    public void OnAppend(LogPosition previous, LogEntry entry)
    {
        if (!_entries.TryAdd(entry.Position, (previous, entry)))
        {
            var known = _entries[entry.Position];
            ViolationException.Require(
                known.Previous == previous && known.Entry.Equals(entry),
                "I4",
                $"entry {entry.Position} after {previous} conflicts with the entry recorded after {known.Previous}");
        }
    }

    /// <summary>
    /// Records that a node considers a log position committed, and verifies that no other entry was committed at that index.
    /// </summary>
    /// <param name="nodeId">The ID of the node.</param>
    /// <param name="term">The node's current term.</param>
    /// <param name="position">The committed log position.</param>
    public void OnCommit(ulong nodeId, long term, LogPosition position)
    {
        if (!_committed.TryAdd(position.Index, (position, term)))
        {
            var known = _committed[position.Index].Position;
            ViolationException.Require(known == position, "I4", $"node {nodeId} committed {position}, but {known} was already committed");
        }

        Committed = Math.Max(Committed, position.Index);
    }

    /// <summary>Verifies that a new leader's log contains every entry that was committed in an earlier term.</summary>
    public void OnElected(RaftCore leader)
    {
        for (var index = leader.LogStart.Index + 1; index <= Committed; index++)
        {
            if (_committed.TryGetValue(index, out var committed) && committed.Term < leader.Term)
            {
                ViolationException.Require(
                    leader.GetPosition(index) == committed.Position,
                    "I4",
                    $"node {leader.Id}, the leader of term {leader.Term}, is missing committed entry {committed.Position}");
            }
        }
    }
}

using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;

namespace Simulation.Checkers;

/// <summary>
/// I4, log matching, state machine safety and leader completeness: an entry of one position is everywhere the same, what was committed stays, and
/// whoever leads has it (Raft paper, figure 3).
/// </summary>
internal sealed class LogMatching
{
    private readonly Dictionary<LogPosition, (LogPosition Previous, LogEntry Entry)> _entries = [];
    private readonly Dictionary<long, (LogPosition Position, long Term)> _committed = [];

    /// <summary>The highest index that any member ever knew to be committed.</summary>
    public long Committed { get; private set; }

    /// <summary>A member has an entry, and what precedes it.</summary>
    public void Appends(LogPosition previous, LogEntry entry)
    {
        if (!_entries.TryAdd(entry.Position, (previous, entry)))
        {
            var known = _entries[entry.Position];
            ViolationException.Require(
                known.Previous == previous && known.Entry.Equals(entry),
                "I4",
                $"there is another entry {entry.Position} after {previous} than the one after {known.Previous}");
        }
    }

    /// <summary>A member knows a position to be committed.</summary>
    /// <param name="member">Who.</param>
    /// <param name="term">The term in which it does.</param>
    /// <param name="position">What.</param>
    public void Commits(ulong member, long term, LogPosition position)
    {
        if (!_committed.TryAdd(position.Index, (position, term)))
        {
            var known = _committed[position.Index].Position;
            ViolationException.Require(known == position, "I4", $"{member} commits {position}, but {known} was committed");
        }

        Committed = Math.Max(Committed, position.Index);
    }

    /// <summary>A member leads: its log has all that was committed in earlier terms.</summary>
    public void Leads(RaftMember leader)
    {
        for (var index = leader.LogStart.Index + 1; index <= Committed; index++)
        {
            if (_committed.TryGetValue(index, out var committed) && committed.Term < leader.Term)
            {
                ViolationException.Require(
                    leader.PositionOf(index) == committed.Position, "I4", $"{leader.Id} leads term {leader.Term} without {committed.Position}, which is committed");
            }
        }
    }
}

using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core.Roles;

/// <summary>The progress that a majority of the voters has reached, as the leader knows it.</summary>
internal sealed class Majority(MemberState state, List<Progress> others)
{
    /// <summary>The index up to which a majority has the log on disk. The leader counts only its own persisted entries.</summary>
    public long Match() => Reached(static progress => progress.Match, state.Outbox.PersistedIndex);

    /// <summary>The round of heartbeats that a majority has answered.</summary>
    /// <param name="last">The latest round, which the leader itself has answered.</param>
    public long Round(long last) => Reached(static progress => progress.Round, last);

    /// <summary>Returns the latest time since which a majority has answered.</summary>
    public TimeSpan Contact() => new(Reached(static progress => progress.Contact.Ticks, state.Now.Ticks));

    private long Reached(Func<Progress, long> figure, long own)
    {
        Span<long> values = stackalloc long[MemberSet.MaxMembers];
        var voters = 0;
        foreach (var progress in others)
        {
            if (progress.IsVoter)
            {
                values[voters++] = figure(progress);
            }
        }

        if (state.Members.IsVoter(state.Id))
        {
            values[voters++] = own;
        }

        return Quorum.Reached(values[..voters]);
    }
}

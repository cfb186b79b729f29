using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Computes the match index, heartbeat round and contact time that a majority of the voters has reached.</summary>
internal sealed class Majority(RaftState state, List<Progress> others)
{
    /// <summary>
    /// Returns the highest index that a majority has persisted. The leader's own entries count only after they are on disk.
    /// </summary>
    public long Match() => GetQuorumValue(static progress => progress.Match, state.Outbox.PersistedIndex);

    /// <summary>Returns the latest heartbeat round that a majority has acknowledged.</summary>
    /// <param name="last">The latest round sent, which counts as acknowledged by the leader.</param>
    public long Round(long last) => GetQuorumValue(static progress => progress.Round, last);

    /// <summary>Returns the most recent time at which the leader was in contact with a majority.</summary>
    public TimeSpan Contact() => new(GetQuorumValue(static progress => progress.Contact.Ticks, state.Now.Ticks));

    private long GetQuorumValue(Func<Progress, long> selector, long own)
    {
        Span<long> values = stackalloc long[MemberSet.MaxMembers];
        var voters = 0;
        foreach (var progress in others)
        {
            if (progress.IsVoter)
            {
                values[voters++] = selector(progress);
            }
        }

        if (state.Members.IsVoter(state.Id))
        {
            values[voters++] = own;
        }

        return Quorum.GetMajorityValue(values[..voters]);
    }
}

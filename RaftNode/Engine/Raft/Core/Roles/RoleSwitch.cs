namespace RaftNode.Raft.Core.Roles;

/// <summary>Manages a node's transitions between the follower, pre-candidate, candidate and leader roles.</summary>
internal sealed class RoleSwitch(MemberState state)
{
    /// <summary>
    /// The number of election timeouts that a non-voter waits before it starts an election. The delay gives the voters time to elect a
    /// leader first.
    /// </summary>
    private const int PatienceWithoutVote = 5;

    /// <summary>Gets the leader state, or null if this node isn't the leader.</summary>
    public Leadership? Leadership { get; private set; }

    /// <summary>Gets the election in progress, or null if this node isn't a candidate or pre-candidate.</summary>
    public Campaign? Current { get; private set; }

    /// <summary>Gets the follower reads that are waiting for a reply from the leader.</summary>
    public FollowerReads Reads { get; } = new(state);

    /// <summary>
    /// Gets a value indicating whether this node can start an election. It can't while it is loading a snapshot or recovering lost entries.
    /// </summary>
    private bool CanCampaign => !state.IsLoading && !state.IsRepairing && (state.Members.IsVoter(state.Id) || IsLastResort);

    /// <summary>
    /// Gets a value indicating whether a non-voter should start an election because the voters have failed to elect a leader (Raft thesis
    /// 4.2.2).
    /// </summary>
    /// <remarks>
    /// Other nodes may still list this node as a voter and may need its entries to make progress. If elected, it commits those entries and
    /// then transfers leadership. A node that knows that its removal is committed doesn't start an election.
    /// </remarks>
    private bool IsLastResort =>
        state.Members.VoterCount > 0
        && (state.Members.Contains(state.Id) || !state.AreMembersCommitted)
        && state.Now - state.LeaderContact >= PatienceWithoutVote * state.Settings.ElectionTimeoutMaximum;

    /// <summary>Transitions to the follower role.</summary>
    /// <param name="term">The new term.</param>
    /// <param name="leader">The leader's ID, or 0 if it is unknown.</param>
    public void Follow(long term, ulong leader)
    {
        if (state.Role == RaftRole.Follower && term == state.Term && leader == state.Leader)
        {
            return;
        }

        Invariant.Holds(state.Role != RaftRole.Leader || term > state.Term || leader == 0, "there must be at most one leader per term");
        Invariant.Holds(
            term > state.Term || leader == 0 || state.Leader == 0 || state.Leader == leader,
            "a node must not follow two leaders in one term");
        End();
        Reads.RefuseAll();
        state.Become(RaftRole.Follower, term, leader);
        state.RestartElectionTimer();
    }

    /// <summary>
    /// Adopts a higher term from a reply, unless a lease depends on this node. In the new term, the node could vote for another candidate
    /// and violate the lease.
    /// </summary>
    public void LearnTerm(long term)
    {
        if (Leadership is { } leadership)
        {
            leadership.LearnTerm(term);
        }
        else if (state is not { Role: RaftRole.Follower, IsLoyal: true })
        {
            Follow(term, leader: 0);
        }
    }

    /// <summary>Handles an election timeout by starting a pre-vote, if this node is eligible.</summary>
    public void ElectionTimeout()
    {
        if (!CanCampaign)
        {
            Follow(state.Term, leader: 0);
            state.RestartElectionTimer();
            return;
        }

        End();
        Reads.RefuseAll();
        state.Become(RaftRole.PreCandidate, state.Term, leader: 0);
        state.RestartCampaignTimer();
        Current = Roles.Campaign.AsPreCandidate(state, this);
        Current.Count();
    }

    /// <summary>Increments the term and starts an election, if this node is eligible.</summary>
    /// <param name="isTransfer">Whether the election is part of a leadership transfer.</param>
    public void Campaign(bool isTransfer)
    {
        if (!CanCampaign)
        {
            return;
        }

        End();
        Reads.RefuseAll();
        state.Become(RaftRole.Candidate, state.Term + 1, leader: 0);
        state.VoteFor(state.Id);
        state.RestartCampaignTimer();
        Current = Roles.Campaign.AsCandidate(state, this, isTransfer);
        Current.Count();
    }

    /// <summary>Transitions to the leader role after winning an election.</summary>
    public void Lead()
    {
        Invariant.Holds(state.Role == RaftRole.Candidate && state.HardState.Vote == state.Id, "only a candidate can become the leader");
        End();
        state.Become(RaftRole.Leader, state.Term, state.Id);
        Leadership = new Leadership(state, this);
        Leadership.Begin();
    }

    private void End()
    {
        Leadership?.End();
        Leadership = null;
        Current = null;
    }
}

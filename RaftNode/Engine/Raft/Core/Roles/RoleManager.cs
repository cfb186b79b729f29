namespace RaftNode.Raft.Core.Roles;

/// <summary>Manages a node's transitions between the follower, pre-candidate, candidate and leader roles.</summary>
internal sealed class RoleManager(RaftState state)
{
    /// <summary>
    /// The number of election timeouts that a non-voter waits before it starts an election. The delay gives the voters time to elect a
    /// leader first.
    /// </summary>
    private const int NonVoterElectionTimeouts = 5;

    /// <summary>Gets the leader state, or null if this node isn't the leader.</summary>
    public Leadership? Leadership { get; private set; }

    /// <summary>Gets the election in progress, or null if this node isn't a candidate or pre-candidate.</summary>
    public Campaign? Election { get; private set; }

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
        && state.Now - state.LeaderContact >= NonVoterElectionTimeouts * state.Settings.ElectionTimeoutMaximum;

    /// <summary>Transitions to the follower role.</summary>
    /// <param name="term">The new term.</param>
    /// <param name="leader">The leader's ID, or 0 if it is unknown.</param>
    public void BecomeFollower(long term, ulong leader)
    {
        if (state.Role == RaftRole.Follower && term == state.Term && leader == state.Leader)
        {
            return;
        }

        Invariant.Assert(state.Role != RaftRole.Leader || term > state.Term || leader == 0, "there must be at most one leader per term");
        Invariant.Assert(
            term > state.Term || leader == 0 || state.Leader == 0 || state.Leader == leader,
            "a node must not follow two leaders in one term");
        End();
        Reads.RejectAll();
        state.Become(RaftRole.Follower, term, leader);
        state.RestartElectionTimer();
    }

    /// <summary>
    /// Adopts a higher term from a reply, unless a lease depends on this node. In the new term, the node could vote for another candidate
    /// and violate the lease.
    /// </summary>
    public void ObserveTerm(long term)
    {
        if (Leadership is { } leadership)
        {
            leadership.ObserveTerm(term);
        }
        else if (state is not { Role: RaftRole.Follower, IsLeaderSticky: true })
        {
            BecomeFollower(term, leader: 0);
        }
    }

    /// <summary>Handles an election timeout by starting a pre-vote, if this node is eligible.</summary>
    public void OnElectionTimeout()
    {
        if (!CanCampaign)
        {
            BecomeFollower(state.Term, leader: 0);
            state.RestartElectionTimer();
            return;
        }

        End();
        Reads.RejectAll();
        state.Become(RaftRole.PreCandidate, state.Term, leader: 0);
        state.RestartCampaignTimer();
        Election = Roles.Campaign.AsPreCandidate(state, this);
        Election.CountVotes();
    }

    /// <summary>Increments the term and starts an election, if this node is eligible.</summary>
    /// <param name="isTransfer">Whether the election is part of a leadership transfer.</param>
    public void BecomeCandidate(bool isTransfer)
    {
        if (!CanCampaign)
        {
            return;
        }

        End();
        Reads.RejectAll();
        state.Become(RaftRole.Candidate, state.Term + 1, leader: 0);
        state.VoteFor(state.Id);
        state.RestartCampaignTimer();
        Election = Roles.Campaign.AsCandidate(state, this, isTransfer);
        Election.CountVotes();
    }

    /// <summary>Transitions to the leader role after winning an election.</summary>
    public void BecomeLeader()
    {
        Invariant.Assert(state.Role == RaftRole.Candidate && state.HardState.Vote == state.Id, "only a candidate can become the leader");
        End();
        state.Become(RaftRole.Leader, state.Term, state.Id);
        Leadership = new Leadership(state, this);
        Leadership.Begin();
    }

    private void End()
    {
        Leadership?.End();
        Leadership = null;
        Election = null;
    }
}

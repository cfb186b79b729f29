namespace RaftNode.Raft.Core.Roles;

/// <summary>Moves a member from role to role.</summary>
internal sealed class RoleSwitch(MemberState state)
{
    /// <summary>The election timeouts for which a non-voter waits. Voters that can elect a leader have done so by then.</summary>
    private const int PatienceWithoutVote = 5;

    /// <summary>The leadership while there is one.</summary>
    public Leadership? Leadership { get; private set; }

    /// <summary>The campaign while there is one.</summary>
    public Campaign? Current { get; private set; }

    /// <summary>Reads for which a leader was asked.</summary>
    public FollowerReads Reads { get; } = new(state);

    /// <summary>Whether this member may campaign. While it loads a snapshot, it does not know its own state yet.</summary>
    private bool CanCampaign => !state.IsLoading && !state.IsRepairing && (state.Members.IsVoter(state.Id) || IsLastResort);

    /// <summary>
    /// A non-voter may have entries without which no leader can be elected by members whose logs still list it as a voter (Raft thesis
    /// 4.2.2). It leads until they are committed, and hands over. Voters go first, since they need no second election. A member that knows
    /// its removal to be committed does not campaign.
    /// </summary>
    private bool IsLastResort =>
        state.Members.VoterCount > 0
        && (state.Members.Contains(state.Id) || !state.AreMembersCommitted)
        && state.Now - state.LeaderContact >= PatienceWithoutVote * state.Settings.ElectionTimeoutMaximum;

    /// <summary>Follows.</summary>
    /// <param name="term">The term to follow in.</param>
    /// <param name="leader">The leader's id; 0 is unknown.</param>
    public void Follow(long term, ulong leader)
    {
        if (state.Role == RaftRole.Follower && term == state.Term && leader == state.Leader)
        {
            return;
        }

        Invariant.Holds(state.Role != RaftRole.Leader || term > state.Term || leader == 0, "there is one leader a term");
        Invariant.Holds(
            term > state.Term || leader == 0 || state.Leader == 0 || state.Leader == leader,
            "a member follows one leader a term");
        End();
        Reads.RefuseAll();
        state.Become(RaftRole.Follower, term, leader);
        state.RestartElectionTimer();
    }

    /// <summary>
    /// Takes the later term of a reply, unless a lease depends on this member. In that term it would vote, whatever it has promised.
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

    /// <summary>Handles an election timeout.</summary>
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

    /// <summary>Asks for votes in the next term.</summary>
    /// <param name="isTransfer">Whether the leader asked for it.</param>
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

    /// <summary>Leads in the term in which it was elected.</summary>
    public void Lead()
    {
        Invariant.Holds(state.Role == RaftRole.Candidate && state.HardState.Vote == state.Id, "only an elected candidate leads");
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

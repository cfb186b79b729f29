using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Runs one phase of an election: either the pre-vote (Raft thesis 9.6) or the actual vote (Raft paper 5.2).</summary>
internal sealed class Campaign
{
    private readonly RaftState _state;
    private readonly RoleManager _roles;
    private readonly VoteCount _votes = new();
    private readonly long _ownVote;
    private bool _hasYielded;

    private Campaign(RaftState state, RoleManager roles)
    {
        _state = state;
        _roles = roles;
        _ownVote = state.Outbox.LastWrite;
    }

    /// <summary>Starts a pre-vote by sending requests to all other voters. The node must already be a pre-candidate.</summary>
    public static Campaign AsPreCandidate(RaftState state, RoleManager roles)
    {
        var campaign = new Campaign(state, roles);
        foreach (var member in state.Members.Members)
        {
            if (member.Id != state.Id && state.Members.IsVoter(member.Id))
            {
                state.Outbox.Send(new PreVoteRequest(state.Id, member.Id, state.Term + 1, state.Log.Last));
            }
        }

        campaign._votes.Grant(state.Id);
        return campaign;
    }

    /// <summary>Starts an election by sending vote requests to all other voters. The node must already be a candidate.</summary>
    /// <remarks>
    /// The requests are sent after pending writes are persisted, so that the candidate can't lose the log entries that the votes were based
    /// on.
    /// </remarks>
    public static Campaign AsCandidate(RaftState state, RoleManager roles, bool isTransfer)
    {
        var campaign = new Campaign(state, roles);
        foreach (var member in state.Members.Members)
        {
            if (member.Id != state.Id && state.Members.IsVoter(member.Id))
            {
                state.Outbox.SendWhenPersisted(new VoteRequest(state.Id, member.Id, state.Term, state.Log.Last, isTransfer));
            }
        }

        return campaign;
    }

    /// <summary>
    /// Breaks the tie between two concurrent pre-candidates. The node with the more up-to-date log continues, or the node with the lower ID
    /// if the logs are equal.
    /// </summary>
    /// <param name="rival">The pre-vote request from the other node.</param>
    /// <param name="isGranted">Whether this node granted the request.</param>
    public void BreakTie(PreVoteRequest rival, bool isGranted)
    {
        if (_state.Role != RaftRole.PreCandidate || !_state.Members.IsVoter(rival.From))
        {
            return;
        }

        if (rival.Last < _state.Log.Last)
        {
            // Resend the pre-vote request. The other node may have rejected it because of leader stickiness, which has now expired.
            _state.Outbox.Send(new PreVoteRequest(_state.Id, rival.From, _state.Term + 1, _state.Log.Last));
        }
        else if (isGranted && (rival.Last > _state.Log.Last || rival.From < _state.Id))
        {
            // Withdraw from the election. Two candidates could split the vote and delay the election by a full timeout.
            _hasYielded = true;
        }
    }

    public void Receive(PreVoteReply reply)
    {
        if (_state.Role == RaftRole.PreCandidate && !_hasYielded && reply.IsGranted && reply.Term == _state.Term + 1)
        {
            _votes.Grant(reply.From);
            CountVotes();
        }
    }

    public void Receive(VoteReply reply)
    {
        if (_state.Role == RaftRole.Candidate && reply.IsGranted)
        {
            _votes.Grant(reply.From);
            CountVotes();
        }
    }

    /// <summary>
    /// Counts the votes and advances to the next role if a majority has been reached. A candidate's own vote counts only after it has been
    /// persisted.
    /// </summary>
    public void CountVotes()
    {
        if (_state.Role == RaftRole.Candidate && _state.Outbox.IsPersisted(_ownVote))
        {
            _votes.Grant(_state.Id);
        }

        if (!_votes.IsWon(_state.Members))
        {
            return;
        }

        if (_state.Role == RaftRole.PreCandidate)
        {
            _roles.BecomeCandidate(isTransfer: false);
        }
        else
        {
            _roles.BecomeLeader();
        }
    }
}

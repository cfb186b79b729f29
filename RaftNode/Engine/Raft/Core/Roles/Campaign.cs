using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>An attempt to be elected: first a question (Raft thesis 9.6), then the vote (Raft paper 5.2).</summary>
internal sealed class Campaign
{
    private readonly MemberState _state;
    private readonly RoleSwitch _roles;
    private readonly VoteCount _votes = new();
    private readonly long _ownVote;
    private bool _hasYielded;

    private Campaign(MemberState state, RoleSwitch roles)
    {
        _state = state;
        _roles = roles;
        _ownVote = state.Outbox.LastWrite;
    }

    /// <summary>Asks whether it would be elected; the state is that of a pre-candidate.</summary>
    public static Campaign AsPreCandidate(MemberState state, RoleSwitch roles)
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

    /// <summary>
    /// Asks for votes; the state is that of a candidate. The requests wait for the disk as well: entries that a voter judges the candidate
    /// by must not be lost when the vote counts.
    /// </summary>
    public static Campaign AsCandidate(MemberState state, RoleSwitch roles, bool isTransfer)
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

    /// <summary>Settles which of two pre-candidates goes on: the one with the longer log, else the one with the lower id.</summary>
    /// <param name="rival">The request of the other pre-candidate.</param>
    /// <param name="isGranted">The answer that this member has given to it.</param>
    public void Meet(PreVoteRequest rival, bool isGranted)
    {
        if (_state.Role != RaftRole.PreCandidate || !_state.Members.IsVoter(rival.From))
        {
            return;
        }

        if (rival.Last < _state.Log.Last)
        {
            // The rival may have refused this member out of loyalty to the former leader. Its campaign shows that the loyalty is over.
            _state.Outbox.Send(new PreVoteRequest(_state.Id, rival.From, _state.Term + 1, _state.Log.Last));
        }
        else if (isGranted && (rival.Last > _state.Log.Last || rival.From < _state.Id))
        {
            // Two candidates would split the vote, and the next election is a whole timeout away.
            _hasYielded = true;
        }
    }

    public void Receive(PreVoteReply reply)
    {
        if (_state.Role == RaftRole.PreCandidate && !_hasYielded && reply.IsGranted && reply.Term == _state.Term + 1)
        {
            _votes.Grant(reply.From);
            Count();
        }
    }

    public void Receive(VoteReply reply)
    {
        if (_state.Role == RaftRole.Candidate && reply.IsGranted)
        {
            _votes.Grant(reply.From);
            Count();
        }
    }

    /// <summary>Goes on when a majority is for it: a candidate's own vote counts once it is on disk.</summary>
    public void Count()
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
            _roles.Campaign(isTransfer: false);
        }
        else
        {
            _roles.Lead();
        }
    }
}

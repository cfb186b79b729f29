using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Handles vote and pre-vote requests from other nodes.</summary>
internal sealed class VoteHandler(RaftState state, RoleManager roles)
{
    /// <summary>Replies to a pre-vote request without changing this node's term, election timer or known leader.</summary>
    public void Handle(PreVoteRequest request)
    {
        var isGranted = request.Term > state.Term && IsUpToDate(request.Last) && !HasLeader(request.From);
        state.Outbox.Send(new PreVoteReply(state.Id, request.From, isGranted ? request.Term : state.Term, isGranted));
        roles.Election?.BreakTie(request, isGranted);
    }

    public void Handle(VoteRequest request)
    {
        if (request.Term > state.Term)
        {
            if (!request.IsTransfer && HasLeader(request.From))
            {
                // Ignore the request and its term, so that a partitioned or removed node can't disrupt an active leader.
                return;
            }

            roles.BecomeFollower(request.Term, leader: 0);
        }

        var isGranted = request.Term == state.Term && MayVoteFor(request.From) && IsUpToDate(request.Last);
        if (isGranted)
        {
            Invariant.Assert(state.Role != RaftRole.Leader, "a leader must not vote for another node in its own term");
            state.VoteFor(request.From);
            state.RestartElectionTimer();
        }

        state.Outbox.SendWhenPersisted(new VoteReply(state.Id, request.From, state.Term, isGranted));
    }

    private bool MayVoteFor(ulong candidate) => state.HardState.Vote == candidate || (state.HardState.Vote == 0 && state.Leader == 0);

    /// <summary>
    /// Determines whether a candidate's log is at least as up to date as the local log. Returns false if this node has lost acknowledged
    /// entries, because the comparison would be unreliable.
    /// </summary>
    private bool IsUpToDate(LogPosition last) => last >= state.Log.Last && !state.IsRepairing;

    /// <summary>
    /// Determines whether this node has an active leader and should therefore reject the candidate. A request from the leader itself is
    /// allowed, because the request shows that it has stepped down.
    /// </summary>
    private bool HasLeader(ulong candidate) => state.Role == RaftRole.Leader || (state.IsLeaderSticky && state.Leader != candidate);
}

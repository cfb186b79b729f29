using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Answers candidates and pre-candidates.</summary>
internal sealed class Voting(MemberState state, RoleSwitch roles)
{
    /// <summary>Answers a pre-vote. The term, the timer and the known leader stay unchanged (F7).</summary>
    public void Answer(PreVoteRequest request)
    {
        var isGranted = request.Term > state.Term && IsElectable(request.Last) && !HasLeader(request.From);
        state.Outbox.Send(new PreVoteReply(state.Id, request.From, isGranted ? request.Term : state.Term, isGranted));
        roles.Current?.Meet(request, isGranted);
    }

    public void Answer(VoteRequest request)
    {
        if (request.Term > state.Term)
        {
            if (!request.IsTransfer && HasLeader(request.From))
            {
                // A partitioned or removed member must not depose a leader that others follow. Even its term is ignored (B2).
                return;
            }

            roles.Follow(request.Term, leader: 0);
        }

        var isGranted = request.Term == state.Term && MayVoteFor(request.From) && IsElectable(request.Last);
        if (isGranted)
        {
            Invariant.Holds(state.Role != RaftRole.Leader, "a leader never votes for another one in its term");
            state.VoteFor(request.From);
            state.RestartElectionTimer();
        }

        state.Outbox.SendWhenPersisted(new VoteReply(state.Id, request.From, state.Term, isGranted));
    }

    private bool MayVoteFor(ulong candidate) => state.HardState.Vote == candidate || (state.HardState.Vote == 0 && state.Leader == 0);

    /// <summary>
    /// Whether a candidate's log reaches as far as this member's. A member that has lost acknowledged entries cannot judge that.
    /// </summary>
    private bool IsElectable(LogPosition last) => last >= state.Log.Last && !state.IsRepairing;

    /// <summary>
    /// Whether there is a leader that others should not disturb. The leader itself may ask: it knows that it does not lead any more (F6).
    /// </summary>
    private bool HasLeader(ulong candidate) => state.Role == RaftRole.Leader || (state.IsLoyal && state.Leader != candidate);
}

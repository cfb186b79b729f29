using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>
/// Hands the leadership over (Raft thesis 3.10). Proposals pause until the target has the whole log and campaigns. The transfer ends with
/// the leadership (F2).
/// </summary>
internal sealed class LeadershipTransfer(MemberState state, LeaderPromise promise)
{
    private TimeSpan _deadline;

    /// <summary>The target's id; 0 when no transfer is under way.</summary>
    public ulong Target { get; private set; }

    /// <summary>
    /// Whether a member was asked to campaign in this term. The request may arrive at any later time and overrides loyalty, so no lease
    /// holds afterwards (B5).
    /// </summary>
    public bool HasAsked { get; private set; }

    public void Begin(ulong target)
    {
        Target = target;
        _deadline = state.Now + state.Settings.ElectionTimeoutMaximum;
    }

    /// <summary>Asks the target to campaign if it has everything, and the leases of clients have ended.</summary>
    /// <param name="target">The target's progress, or null if it was removed.</param>
    public void Step(Progress? target)
    {
        if (Target == 0)
        {
            return;
        }

        if (target is not { IsVoter: true } || state.Now >= _deadline)
        {
            Target = 0;
            state.Outbox.Filling.Transfer = TransferEnd.Aborted;
        }
        else if (target.Match == state.Log.Last.Index && promise.MayYield)
        {
            Ask(Target);
        }
    }

    /// <summary>Asks a member to campaign.</summary>
    public void Ask(ulong target)
    {
        HasAsked = true;
        state.Outbox.Send(new TransferRequest(state.Id, target, state.Term));
    }

    public void End()
    {
        if (Target != 0)
        {
            Target = 0;
            state.Outbox.Filling.Transfer = TransferEnd.SteppedDown;
        }
    }
}

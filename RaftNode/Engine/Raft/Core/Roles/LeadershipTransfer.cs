using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>
/// Manages a leadership transfer (Raft thesis 3.10). The leader stops accepting proposals, waits for the target to catch up, and then tells
/// the target to start an election. The transfer ends when the leader steps down or the transfer times out.
/// </summary>
internal sealed class LeadershipTransfer(RaftState state, ClientLeaseTracker clientLeases)
{
    private TimeSpan _deadline;

    /// <summary>Gets the ID of the transfer target, or 0 if no transfer is in progress.</summary>
    public ulong Target { get; private set; }

    /// <summary>
    /// Gets a value indicating whether a TimeoutNow request was sent in this term. The request can arrive arbitrarily late and bypasses
    /// leader stickiness, so leases are unsafe for the rest of the term.
    /// </summary>
    public bool HasSentTimeoutNow { get; private set; }

    public void Begin(ulong target)
    {
        Target = target;
        _deadline = state.Now + state.Settings.ElectionTimeoutMaximum;
    }

    /// <summary>
    /// Advances the transfer. Sends TimeoutNow once the target has caught up and all client leases have expired, or aborts the transfer on
    /// timeout.
    /// </summary>
    /// <param name="target">The target's replication progress, or null if the target was removed.</param>
    public void Step(Progress? target)
    {
        if (Target == 0)
        {
            return;
        }

        if (target is not { IsVoter: true } || state.Now >= _deadline)
        {
            Target = 0;
            state.Outbox.Pending.Transfer = TransferResult.Aborted;
        }
        else if (target.Match == state.Log.Last.Index && clientLeases.CanStepDown)
        {
            SendTimeoutNow(Target);
        }
    }

    /// <summary>Sends a TimeoutNow request, which tells the target to start an election.</summary>
    public void SendTimeoutNow(ulong target)
    {
        HasSentTimeoutNow = true;
        state.Outbox.Send(new TransferRequest(state.Id, target, state.Term));
    }

    public void End()
    {
        if (Target != 0)
        {
            Target = 0;
            state.Outbox.Pending.Transfer = TransferResult.SteppedDown;
        }
    }
}

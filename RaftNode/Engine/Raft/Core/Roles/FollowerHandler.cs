using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Handles the AppendEntries, heartbeat and TimeoutNow messages that a leader sends to this node.</summary>
internal sealed class FollowerHandler(RaftState state, RoleManager roles)
{
    /// <summary>Handles an AppendEntries request. The entries are appended if the log consistency check passes (Raft paper 5.3).</summary>
    public void Receive(AppendRequest request)
    {
        if (!AcceptLeader(request))
        {
            // The sender's term is stale. Reply with only the current term, so that the reply is harmless if the sender has been reelected.
            state.Outbox.Send(
                new AppendReply(state.Id, request.From, state.Term, IsAccepted: false, 0, LogPosition.Origin, IsRepairing: false));
            return;
        }

        if (state.IsLoading || !IsWellFormed(request))
        {
            return;
        }

        var known = state.Commit;
        if (request.Previous.Index > known && !state.Log.Has(request.Previous))
        {
            state.Outbox.Send(CreateRejection(request, state.Log.FindLastPossibleMatch(request.Previous)));
            return;
        }

        // The leader has every committed entry, so entries up to the local commit index can be skipped without a check.
        Invariant.Assert(
            request.Previous.Index < state.Log.Start.Index || state.Log.Has(request.Previous),
            "the leader's log must contain all committed entries");
        AppendEntries(request.Entries, Math.Max(0, (int)Math.Min(known - request.Previous.Index, request.Entries.Count)));
        state.Verify(request.LastIndex);
        state.FollowLeaderCommit(request.Commit);
        state.UpdateCaughtUpTime(request.Commit);
        state.Outbox.SendWhenPersisted(
            new AppendReply(
                state.Id, request.From, state.Term, IsAccepted: true, request.LastIndex, LogPosition.Origin, state.IsRepairing));
    }

    public void Receive(HeartbeatRequest request)
    {
        if (!AcceptLeader(request))
        {
            // Reply to the stale leader with round 0. If it is reelected in the newer term, its old round number must not count in that
            // term.
            state.Outbox.Send(new HeartbeatReply(state.Id, request.From, state.Term, Round: 0));
            return;
        }

        if (state is { IsRepairing: false, IsLoading: false } && request.Commit > state.Verified)
        {
            CheckAcknowledged(request);
        }

        if (state.IsRepairing)
        {
            // Report the data loss, because the leader still relies on the earlier acknowledgments. The corruption may also have exposed
            // entries that another leader had overwritten, so the log is only known to match after the leader resends the entries.
            state.Outbox.Send(
                new AppendReply(state.Id, request.From, state.Term, IsAccepted: false, Index: 0, state.Log.Last, IsRepairing: true));
        }

        state.FollowLeaderCommit(request.LeaderCommit);
        state.UpdateCaughtUpTime(request.LeaderCommit);
        state.Outbox.Send(new HeartbeatReply(state.Id, request.From, state.Term, request.Round));
    }

    /// <summary>Handles a TimeoutNow request by starting an election immediately, without a pre-vote.</summary>
    public void Receive(TransferRequest request)
    {
        if (request.Term >= state.Term && state.Role != RaftRole.Leader && AcceptLeader(request))
        {
            roles.BecomeCandidate(isTransfer: true);
        }
    }

    /// <summary>
    /// Accepts the sender as the leader and resets the election timer. Returns false and does nothing if the message's term is stale.
    /// </summary>
    public bool AcceptLeader(RaftMessage message)
    {
        if (message.Term < state.Term)
        {
            return false;
        }

        roles.BecomeFollower(message.Term, message.From);
        state.RecordLeaderContact();
        state.RestartElectionTimer();
        return true;
    }

    /// <summary>
    /// Verifies the local log when a heartbeat indicates that this node acknowledged entries before it restarted. The disk may have been
    /// restored from an older copy that lacks those entries or has different entries at the same indexes.
    /// </summary>
    private void CheckAcknowledged(HeartbeatRequest request)
    {
        var last = state.Log.Last;
        if (last.Index < request.Commit)
        {
            state.BeginRepair(new LogPosition(request.Term, request.LeaderCommit));
        }
        else if (last.Term == request.Term)
        {
            // The last entry is from the current leader's term, so the whole log matches (Log Matching Property, Raft paper 5.3).
            state.Verify(request.Commit);
        }
        else
        {
            // The terms don't prove that the logs match. Send a lower hint so that the leader probes this log again.
            var hint = state.Log.GetPosition(request.Commit - 1);
            state.Outbox.Send(new AppendReply(state.Id, request.From, state.Term, IsAccepted: false, Index: 0, hint, IsRepairing: true));
        }
    }

    private void AppendEntries(IReadOnlyList<LogEntry> entries, int first)
    {
        for (var i = first; i < entries.Count; i++)
        {
            var entry = entries[i];
            if (entry.Index <= state.Log.Last.Index)
            {
                if (state.Log.Has(entry.Position))
                {
                    continue;
                }

                state.TruncateFrom(entry.Index);
            }

            state.Append(entry);
        }
    }

    /// <summary>
    /// Determines whether the entries in a request have consecutive indexes and valid terms. A malformed request indicates a faulty sender,
    /// so it is ignored.
    /// </summary>
    private static bool IsWellFormed(AppendRequest request)
    {
        var last = request.Previous;
        for (var i = 0; i < request.Entries.Count; i++)
        {
            var position = request.Entries[i].Position;
            if (position.Index != last.Index + 1 || position.Term < last.Term || position.Term > request.Term)
            {
                return false;
            }

            last = position;
        }

        return last.Term <= request.Term;
    }

    private AppendReply CreateRejection(AppendRequest request, LogPosition hint) =>
        new(state.Id, request.From, state.Term, IsAccepted: false, request.Previous.Index, hint, state.IsRepairing);
}

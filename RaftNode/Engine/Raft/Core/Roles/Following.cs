using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Listens to a leader, and becomes its follower when its term is not an old one.</summary>
internal sealed class Following(MemberState state, RoleSwitch roles)
{
    /// <summary>Takes entries where they fit (Raft paper 5.3).</summary>
    public void Receive(AppendRequest request)
    {
        if (!Hear(request))
        {
            // The sender is a deposed leader. The reply carries only the term, so it is harmless if the sender leads again by then.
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
            state.Outbox.Send(Refusal(request, state.Log.HighestCommon(request.Previous)));
            return;
        }

        // The leader has every entry that is committed here, so those entries are skipped unchecked (B7).
        Invariant.Holds(
            request.Previous.Index < state.Log.Start.Index || state.Log.Has(request.Previous),
            "a leader has what is committed");
        Take(request.Entries, Math.Max(0, (int)Math.Min(known - request.Previous.Index, request.Entries.Count)));
        state.Verify(request.LastIndex);
        state.AdvanceCommitAsTold(request.Commit);
        state.NoteLeaderCommit(request.Commit);
        state.Outbox.SendWhenPersisted(
            new AppendReply(
                state.Id, request.From, state.Term, IsAccepted: true, request.LastIndex, LogPosition.Origin, state.IsRepairing));
    }

    public void Receive(HeartbeatRequest request)
    {
        if (!Hear(request))
        {
            // The answer carries a later term: if the sender is elected in it, the number of the round must not be one of that term (E10).
            state.Outbox.Send(new HeartbeatReply(state.Id, request.From, state.Term, Round: 0));
            return;
        }

        if (state is { IsRepairing: false, IsLoading: false } && request.Commit > state.Verified)
        {
            CheckAcknowledged(request);
        }

        if (state.IsRepairing)
        {
            // The leader trusts the acknowledgements from before the damage, and has no reason to ask. The damage may have uncovered
            // entries that another leader had superseded. Only resent entries prove that the log matches the leader's.
            state.Outbox.Send(
                new AppendReply(state.Id, request.From, state.Term, IsAccepted: false, Index: 0, state.Log.Last, IsRepairing: true));
        }

        state.AdvanceCommitAsTold(request.LeaderCommit);
        state.NoteLeaderCommit(request.LeaderCommit);
        state.Outbox.Send(new HeartbeatReply(state.Id, request.From, state.Term, request.Round));
    }

    /// <summary>Takes over, without asking whether it would be elected: the leader wants it so (F8).</summary>
    public void Receive(TransferRequest request)
    {
        if (request.Term >= state.Term && state.Role != RaftRole.Leader && Hear(request))
        {
            roles.Campaign(isTransfer: true);
        }
    }

    /// <summary>Whether the message is from the leader of the latest term; then it is followed.</summary>
    public bool Hear(RaftMessage message)
    {
        if (message.Term < state.Term)
        {
            return false;
        }

        roles.Follow(message.Term, message.From);
        state.HearLeader();
        state.RestartElectionTimer();
        return true;
    }

    /// <summary>
    /// Checks the leader's claim that this node acknowledged entries before it restarted. The claim proves nothing by itself, because the
    /// disk may have been restored from an older copy that has other entries at those indexes.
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
            // Only this leader creates entries of its term, so the whole log matches the leader's (log matching, Raft paper 5.3).
            state.Verify(request.Commit);
        }
        else
        {
            // The terms don't prove a match. Send a lower hint so that the leader probes this log again.
            var hint = state.Log.PositionOf(request.Commit - 1);
            state.Outbox.Send(new AppendReply(state.Id, request.From, state.Term, IsAccepted: false, Index: 0, hint, IsRepairing: true));
        }
    }

    private void Take(IReadOnlyList<LogEntry> entries, int first)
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

    /// <summary>Whether its entries follow each other. A member that sends others is broken, and not this one.</summary>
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

    private AppendReply Refusal(AppendRequest request, LogPosition hint) =>
        new(state.Id, request.From, state.Term, IsAccepted: false, request.Previous.Index, hint, state.IsRepairing);
}

using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Replicates the leader's log to the other nodes, with separate flow control for each node.</summary>
internal sealed class Replicator(RaftState state)
{
    private LogEntry[] _batch = [];
    private long _batchBytes;

    /// <summary>Gets the replication progress of all nodes except the leader.</summary>
    public List<Progress> Followers { get; } = [];

    public Progress? Find(ulong id)
    {
        foreach (var progress in Followers)
        {
            if (progress.Id == id)
            {
                return progress;
            }
        }

        return null;
    }

    /// <summary>Updates the list of followers to match a new membership.</summary>
    public void UpdateMembers(MemberSet members)
    {
        _batch = [];
        Followers.RemoveAll(progress => !members.Contains(progress.Id));
        foreach (var member in members.Members)
        {
            if (member.Id == state.Id)
            {
                continue;
            }

            var progress = Find(member.Id);
            if (progress is null)
            {
                progress = new Progress(member.Id, state.Log.Last.Index + 1, state.Now, state.Settings);
                Followers.Add(progress);
            }

            progress.IsVoter = member.Role == MemberRole.Voter;
        }
    }

    /// <summary>Gets the time when the next delayed batch of entries must be sent.</summary>
    public TimeSpan Deadline { get; private set; } = TimeSpan.MaxValue;

    /// <summary>Sends each follower the entries that are due.</summary>
    public void Send()
    {
        Deadline = TimeSpan.MaxValue;
        state.Replicated = long.MaxValue;
        foreach (var progress in Followers)
        {
            // Keep cached entries for this follower, unless it is already too far behind to be served from the cache.
            state.Replicated = progress.Next < state.Log.FirstCached ? state.Replicated : Math.Min(state.Replicated, progress.Next - 1);
            if (progress is { IsPreferred: false, IsAwaited: false, Mode: ProgressMode.Replicate } && progress.Next <= state.Log.Last.Index)
            {
                progress.DelayedSince ??= state.Now;
                if (GetDueTime(progress.DelayedSince.Value) is var due && state.Now < due)
                {
                    Deadline = due < Deadline ? due : Deadline;
                    continue;
                }
            }

            Send(progress);
            if (progress.Next > state.Log.Last.Index)
            {
                // Reset the batching delay only after all entries are sent, so that a follower that needs several messages isn't delayed
                // again.
                progress.DelayedSince = null;
                progress.IsAwaited = false;
            }
        }
    }

    /// <summary>
    /// Returns the time at which delayed entries must be sent to a follower. The entries are sent earlier if the faster voters fail to
    /// commit them.
    /// </summary>
    private TimeSpan GetDueTime(TimeSpan delayedSince)
    {
        var committed = delayedSince + state.Settings.CommittedDelay;
        var stalledSince = state.CommittedAt > delayedSince ? state.CommittedAt : delayedSince;
        return state.Commit < state.Log.Last.Index && stalledSince + state.Settings.SpareVoterDelay is var stalled && stalled < committed
            ? stalled
            : committed;
    }

    /// <summary>
    /// Checks for lost messages by probing a follower that hasn't acknowledged its in-flight entries, or by resending an overdue snapshot
    /// chunk.
    /// </summary>
    public void Retransmit(Progress progress)
    {
        if (progress is { Mode: ProgressMode.Replicate, HasAcknowledged: false, Inflight.IsEmpty: false })
        {
            // The in-flight entries may have been compacted since they were sent, so don't probe before the start of the log.
            Append(progress, Math.Max(progress.Next - 1, state.Log.Start.Index), []);
        }
        else if (progress.Mode == ProgressMode.Snapshot)
        {
            SendChunk(progress);
        }

        progress.HasAcknowledged = false;
    }

    /// <summary>
    /// Handles a heartbeat reply from a follower. A probe that has been outstanding for a heartbeat interval is considered lost and can be
    /// resent.
    /// </summary>
    public void OnHeartbeatReply(Progress progress)
    {
        if (state.Now - progress.ProbedAt >= state.Settings.HeartbeatInterval)
        {
            progress.ProbedAt = null;
        }
    }

    /// <summary>Updates a follower's progress from its AppendEntries reply.</summary>
    public void Receive(Progress progress, AppendReply reply)
    {
        if (reply.IsAccepted)
        {
            if (progress.Snapshot is not null && reply.Index >= state.Log.Start.Index)
            {
                // The follower has caught up without the snapshot, so cancel the snapshot transfer.
                progress.Probe();
            }

            Acknowledge(progress, reply.Index);
        }
        else if (reply.IsRepairing && state.Log.FindLastPossibleMatch(reply.Hint).Index is var common && common < progress.Match)
        {
            progress.ResetMatch(common + 1);
        }
        else if (progress.Mode == ProgressMode.Probe && reply.Index == progress.Match && progress.Next == progress.Match + 1)
        {
            // The follower has lost acknowledged entries without detecting it. If this is just a delayed reply, a few entries are sent
            // twice.
            progress.ResetMatch(state.Log.FindLastPossibleMatch(reply.Hint).Index + 1);
        }
        else if (reply.Index > progress.Match && IsCurrentRejection(progress, reply.Index))
        {
            progress.Probe(Math.Min(reply.Index, state.Log.FindLastPossibleMatch(reply.Hint).Index + 1));
        }
    }

    /// <summary>Updates a follower's progress from its InstallSnapshot reply.</summary>
    public void Receive(Progress progress, SnapshotReply reply)
    {
        var isCurrent = progress.Snapshot?.Content.Position == reply.Position;
        switch (reply.Progress)
        {
            case SnapshotProgress.Installed:
                if (isCurrent)
                {
                    progress.Probe();
                }

                Acknowledge(progress, reply.Position.Index);
                break;
            case SnapshotProgress.Receiving when isCurrent:
                progress.Snapshot!.RecordReceived(reply.Offset);
                SendChunk(progress);
                break;
            case SnapshotProgress.Failed when isCurrent:
                // Wait before retrying, because an immediate retry would probably fail too.
                progress.ProbeLater(state.Now);
                break;
            default:
                break;
        }
    }

    /// <summary>Sends a snapshot chunk that the host has read from disk, if the follower still needs it.</summary>
    public void Send(Progress progress, SnapshotChunk chunk)
    {
        if (progress.Snapshot is { IsReadPending: true } sending && sending.Content.Position == chunk.Position
            && sending.Offset == chunk.Offset)
        {
            sending.RecordSent(chunk.Total, state.Now);
            Send(progress, sending, chunk.Offset, chunk.Total, chunk.Data);
        }
    }

    private void Acknowledge(Progress progress, long index)
    {
        Invariant.Assert(index <= state.Log.Last.Index, "an acknowledged index must be within the leader's log");
        progress.RecordAcknowledged(index, state.Now);
    }

    /// <summary>Sends entries to a follower until it is up to date or flow control stops the sending.</summary>
    private void Send(Progress progress)
    {
        while (CanSend(progress))
        {
            if (progress.Next <= state.Log.Start.Index)
            {
                SendSnapshot(progress);
                return;
            }

            var entries = GetBatch(progress.Next);
            if (entries is null)
            {
                SendSnapshot(progress);
                return;
            }

            if (progress.Mode == ProgressMode.Probe)
            {
                // Leave an oversized entry out of a probe. Probes are resent on each heartbeat, and a large entry can take longer than that
                // to arrive.
                Append(progress, progress.Next - 1, _batchBytes > state.Settings.AppendBytes ? [] : entries);
                progress.ProbedAt = state.Now;
            }
            else if (entries.Length == 1 && _batchBytes > state.Settings.WindowBytes / 2 && !progress.Inflight.IsEmpty)
            {
                // Wait for the in-flight messages before sending a large entry. Otherwise, the send queue could overflow and drop them.
                progress.Inflight.Drain();
            }
            else
            {
                Append(progress, progress.Next - 1, entries);
                progress.RecordSent(progress.Next + entries.Length - 1, _batchBytes, state.Now);
            }
        }
    }

    /// <summary>
    /// Determines whether a rejection is current rather than stale. In probe mode, only a rejection of the latest probe is current.
    /// </summary>
    private static bool IsCurrentRejection(Progress progress, long rejected) => progress.Mode switch
    {
        ProgressMode.Replicate => true,
        ProgressMode.Probe => rejected == progress.Next - 1,
        _ => false,
    };

    private bool CanSend(Progress progress) => progress.Mode switch
    {
        ProgressMode.Probe => progress.ProbedAt is null,
        ProgressMode.Replicate => progress.Next <= state.Log.Last.Index && !progress.Inflight.IsFull,
        _ => false,
    };

    private void Append(Progress progress, long previous, LogEntry[] entries) => state.Outbox.Send(
        new AppendRequest(state.Id, progress.Id, state.Term, state.Log.GetPosition(previous), state.Commit, entries));

    /// <summary>
    /// Returns a batch of entries starting at the specified index. The last batch is reused, because most followers need the same entries.
    /// </summary>
    private LogEntry[]? GetBatch(long first)
    {
        if (first > state.Log.Last.Index)
        {
            return [];
        }

        if (_batch.Length > 0 && _batch[0].Index == first && _batch[^1].Index == state.Log.Last.Index)
        {
            return _batch;
        }

        var entries = state.Log.Read(first, state.Settings.AppendBytes);
        if (entries is null)
        {
            return null;
        }

        _batch = entries;
        _batchBytes = 0;
        foreach (var entry in entries)
        {
            _batchBytes += entry.Size;
        }

        return entries;
    }

    private void SendSnapshot(Progress progress)
    {
        if (state.Snapshot.Position.Index < progress.Next)
        {
            // The entries can't be read from disk and the latest snapshot doesn't cover them, so request a new snapshot.
            state.Outbox.Pending.IsSnapshotNeeded = true;
            progress.ProbeLater(state.Now);
            return;
        }

        progress.BecomeSnapshot(new OutgoingSnapshot(state.Snapshot));
        SendChunk(progress);
    }

    private void SendChunk(Progress progress)
    {
        var sending = progress.Snapshot!;
        if (!sending.IsDue(state.Now, state.Settings.ElectionTimeoutMinimum))
        {
            return;
        }

        if (sending.IsComplete)
        {
            var total = sending.Offset;
            sending.RecordSent(total, state.Now);
            Send(progress, sending, total, total, default);
            return;
        }

        sending.BeginRead();
        state.Outbox.Pending.SnapshotChunkRequests.Add(
            new SnapshotChunkRequest(progress.Id, sending.Content.Position, sending.Offset, state.Settings.SnapshotChunkBytes));
    }

    private void Send(Progress to, OutgoingSnapshot sending, long offset, long total, ReadOnlyMemory<byte> data)
    {
        var (position, members) = sending.Content;
        state.Outbox.Send(new SnapshotRequest(state.Id, to.Id, state.Term, position, members, offset, total, data));
    }
}

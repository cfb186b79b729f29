using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Receives snapshot chunks from the leader in order. It tolerates lost, duplicated and reordered chunks.</summary>
internal sealed class SnapshotReceiver(RaftState state, FollowerHandler follower)
{
    private SnapshotRequest? _first;
    private long _received;

    /// <summary>Accepts a snapshot chunk if it is the next one expected, and replies with the number of bytes received so far.</summary>
    public void Receive(SnapshotRequest request)
    {
        if (!follower.AcceptLeader(request))
        {
            Reply(request, SnapshotProgress.Receiving, 0);
            return;
        }

        if (request.Position.Index <= state.Commit)
        {
            state.Outbox.SendWhenPersisted(ReplyTo(request, SnapshotProgress.Installed, request.Total));
            return;
        }

        if (!IsSameTransfer(request))
        {
            if (state.IsLoading)
            {
                // Another snapshot is being loaded. Ignore this request, because the leader will retry it.
                return;
            }

            if (request.Offset != 0)
            {
                Reply(request, SnapshotProgress.Receiving, 0);
                return;
            }

            // Discard pending chunks of the previous snapshot, so that a failure to store them isn't attributed to the new snapshot.
            state.Outbox.Pending.ReceivedSnapshotChunks.Clear();
            _first = request;
            _received = 0;
        }

        if (request.Offset == _received && !state.IsLoading && (request.Data.Length > 0 || request.Total == 0))
        {
            AcceptChunk(request);
        }

        Reply(request, SnapshotProgress.Receiving, _received);
    }

    /// <summary>Completes the transfer after the snapshot has been persisted and loaded, and notifies the leader.</summary>
    public void OnInstalled(LogPosition position)
    {
        Invariant.Assert(state.IsLoading, "a snapshot must be fully received before it is installed");
        var first = EndTransfer(position);
        state.Install(new SnapshotMetadata(position, first.Members));
        state.Outbox.SendWhenPersisted(ReplyTo(first, SnapshotProgress.Installed, first.Total));
    }

    /// <summary>
    /// Aborts the transfer and notifies the leader when the snapshot can't be stored or loaded, for example because the disk is full.
    /// </summary>
    public void OnFailed(LogPosition position)
    {
        var first = EndTransfer(position);
        Reply(first, SnapshotProgress.Failed, 0);
    }

    private SnapshotRequest EndTransfer(LogPosition position)
    {
        var first = _first;
        Invariant.Assert(first?.Position == position, "the reported snapshot must be the one that is being received");
        _first = null;
        _received = 0;
        state.IsLoading = false;
        return first!;
    }

    private void AcceptChunk(SnapshotRequest request)
    {
        if (request.Data.Length > request.Total - _received)
        {
            return;
        }

        state.Outbox.Pending.ReceivedSnapshotChunks.Add(
            new ReceivedSnapshotChunk(new SnapshotMetadata(request.Position, request.Members), _received, request.Total, request.Data));
        _received += request.Data.Length;
        state.IsLoading = _received == request.Total;
    }

    /// <summary>
    /// Determines whether a chunk belongs to the current transfer. The sender and term must match, because different nodes serialize the
    /// same data in a different order.
    /// </summary>
    private bool IsSameTransfer(SnapshotRequest request) =>
        _first is { } first
        && first.From == request.From && first.Term == request.Term && first.Position == request.Position && first.Total == request.Total;

    private void Reply(SnapshotRequest request, SnapshotProgress progress, long offset) =>
        state.Outbox.Send(ReplyTo(request, progress, offset));

    private SnapshotReply ReplyTo(SnapshotRequest request, SnapshotProgress progress, long offset) =>
        new(state.Id, request.From, state.Term, request.Position, progress, offset);
}

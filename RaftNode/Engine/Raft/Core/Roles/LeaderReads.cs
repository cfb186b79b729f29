using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>
/// Queues reads until a heartbeat round that started after them confirms that this node is still the leader. All pending reads are rejected
/// when the node steps down.
/// </summary>
internal sealed class LeaderReads(RaftState state)
{
    private readonly Queue<Read> _waiting = new();

    /// <summary>Gets the highest heartbeat round that any read has been queued for.</summary>
    public long LatestRound { get; private set; }

    /// <summary>
    /// Queues a read. Reads from followers are rejected if the queue is full. Local reads aren't limited, because there is only one per
    /// event loop iteration.
    /// </summary>
    /// <param name="origin">The ID of the requesting follower, or 0 for a local read.</param>
    /// <param name="number">The follower's request ID, or the token of a local read.</param>
    /// <param name="round">The heartbeat round that must be acknowledged to confirm the read.</param>
    /// <param name="index">The log index that must be applied before the read is served.</param>
    public void Add(ulong origin, long number, long round, long index)
    {
        var read = new Read(origin, number, round, index);
        if (origin != 0 && _waiting.Count >= state.Settings.MaxWaitingReads)
        {
            Complete(read, isConfirmed: false);
            return;
        }

        _waiting.Enqueue(read);
        LatestRound = round;
    }

    /// <summary>Completes the reads that are waiting for the specified heartbeat round or an earlier round.</summary>
    public void Confirm(long round)
    {
        while (_waiting.TryPeek(out var first) && first.Round <= round)
        {
            _waiting.Dequeue();
            Complete(first, isConfirmed: true);
        }
    }

    public void RejectAll()
    {
        while (_waiting.TryDequeue(out var read))
        {
            Complete(read, isConfirmed: false);
        }
    }

    private void Complete(Read read, bool isConfirmed)
    {
        if (read.Origin == 0)
        {
            state.Outbox.Pending.Reads.Add(new ReadOutcome(read.Number, isConfirmed, read.Index));
        }
        else
        {
            state.Outbox.Send(new ReadIndexReply(state.Id, read.Origin, state.Term, read.Number, isConfirmed, read.Index));
        }
    }

    private readonly record struct Read(ulong Origin, long Number, long Round, long Index);
}

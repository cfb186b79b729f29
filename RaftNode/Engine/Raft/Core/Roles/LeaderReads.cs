using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>
/// Reads that wait until a round of heartbeats that began after them has confirmed the leader. All of them end with the leadership (E10).
/// </summary>
internal sealed class LeaderReads(MemberState state)
{
    private readonly Queue<Read> _waiting = new();

    /// <summary>The latest round that some read waits for.</summary>
    public long LatestRound { get; private set; }

    /// <summary>Takes a read. Only others are refused when there are too many: of this member's own there is one a round.</summary>
    /// <param name="origin">The id of the member that asks; 0 is this member itself.</param>
    /// <param name="number">The asking member's number, or this member's token.</param>
    /// <param name="round">The first round that begins after it.</param>
    /// <param name="index">The index that has to be applied before the read is answered.</param>
    public void Add(ulong origin, long number, long round, long index)
    {
        var read = new Read(origin, number, round, index);
        if (origin != 0 && _waiting.Count >= state.Settings.MaxWaitingReads)
        {
            Decide(read, isConfirmed: false);
            return;
        }

        _waiting.Enqueue(read);
        LatestRound = round;
    }

    /// <summary>Answers the reads whose round is confirmed.</summary>
    public void Confirm(long round)
    {
        while (_waiting.TryPeek(out var first) && first.Round <= round)
        {
            _waiting.Dequeue();
            Decide(first, isConfirmed: true);
        }
    }

    public void RefuseAll()
    {
        while (_waiting.TryDequeue(out var read))
        {
            Decide(read, isConfirmed: false);
        }
    }

    private void Decide(Read read, bool isConfirmed)
    {
        if (read.Origin == 0)
        {
            state.Outbox.Filling.Reads.Add(new ReadOutcome(read.Number, isConfirmed, read.Index));
        }
        else
        {
            state.Outbox.Send(new ReadIndexReply(state.Id, read.Origin, state.Term, read.Number, isConfirmed, read.Index));
        }
    }

    private readonly record struct Read(ulong Origin, long Number, long Round, long Index);
}

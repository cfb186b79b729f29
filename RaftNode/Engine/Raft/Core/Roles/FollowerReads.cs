using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Tracks the ReadIndex requests that a follower has sent to the leader.</summary>
internal sealed class FollowerReads(RaftState state)
{
    private readonly Queue<(long Number, TimeSpan Deadline)> _deadlines = new();
    private readonly Dictionary<long, long> _tokens = [];

    /// <summary>
    /// The ID of the last request. IDs start at a random value so that a delayed reply from before a restart, which has a stale index,
    /// doesn't match a new request.
    /// </summary>
    private long _number = state.NextRandomId();

    /// <summary>
    /// Sends a ReadIndex request to the leader. The read is rejected if no leader is known or too many reads are pending.
    /// </summary>
    public void Request(long token)
    {
        if (state.Leader == 0 || _deadlines.Count >= state.Settings.MaxWaitingReads)
        {
            Complete(token, isConfirmed: false, index: 0);
            return;
        }

        _number++;
        _tokens.Add(_number, token);
        _deadlines.Enqueue((_number, state.Now + state.Settings.ElectionTimeoutMaximum));
        state.Outbox.Send(new ReadIndexRequest(state.Id, state.Leader, state.Term, _number));
    }

    /// <summary>Completes a pending read with the leader's reply.</summary>
    public void Receive(ReadIndexReply reply)
    {
        if (_tokens.Remove(reply.Number, out var token))
        {
            Complete(token, reply.IsConfirmed, reply.Index);
            state.FollowLeaderCommit(reply.IsConfirmed ? reply.Index : 0);
        }

        while (_deadlines.TryPeek(out var first) && !_tokens.ContainsKey(first.Number))
        {
            _deadlines.Dequeue();
        }
    }

    /// <summary>Rejects the reads that have timed out waiting for the leader's reply.</summary>
    public void Expire()
    {
        while (_deadlines.TryPeek(out var first) && first.Deadline <= state.Now)
        {
            _deadlines.Dequeue();
            if (_tokens.Remove(first.Number, out var token))
            {
                Complete(token, isConfirmed: false, index: 0);
            }
        }
    }

    /// <summary>Rejects all pending reads. Called when the leader changes or is lost.</summary>
    public void RejectAll()
    {
        foreach (var token in _tokens.Values)
        {
            Complete(token, isConfirmed: false, index: 0);
        }

        _tokens.Clear();
        _deadlines.Clear();
    }

    private void Complete(long token, bool isConfirmed, long index) =>
        state.Outbox.Pending.Reads.Add(new ReadOutcome(token, isConfirmed, index));
}

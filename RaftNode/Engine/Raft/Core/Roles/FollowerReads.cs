using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Reads of a follower, for which it asked its leader how far its state has to be.</summary>
internal sealed class FollowerReads(MemberState state)
{
    private readonly Queue<(long Number, TimeSpan Deadline)> _deadlines = new();
    private readonly Dictionary<long, long> _tokens = [];

    /// <summary>
    /// Request numbers start at random: a late reply to an earlier run of this member has an outdated index, and must match no request.
    /// </summary>
    private long _number = state.FreshNumber();

    /// <summary>Asks the leader, if one is known.</summary>
    public void Ask(long token)
    {
        if (state.Leader == 0 || _deadlines.Count >= state.Settings.MaxWaitingReads)
        {
            Decide(token, isConfirmed: false, index: 0);
            return;
        }

        _number++;
        _tokens.Add(_number, token);
        _deadlines.Enqueue((_number, state.Now + state.Settings.ElectionTimeoutMaximum));
        state.Outbox.Send(new ReadIndexRequest(state.Id, state.Leader, state.Term, _number));
    }

    /// <summary>The leader has answered.</summary>
    public void Receive(ReadIndexReply reply)
    {
        if (_tokens.Remove(reply.Number, out var token))
        {
            Decide(token, reply.IsConfirmed, reply.Index);
            state.AdvanceCommitAsTold(reply.IsConfirmed ? reply.Index : 0);
        }

        while (_deadlines.TryPeek(out var first) && !_tokens.ContainsKey(first.Number))
        {
            _deadlines.Dequeue();
        }
    }

    /// <summary>Refuses the reads whose request or reply was lost.</summary>
    public void Expire()
    {
        while (_deadlines.TryPeek(out var first) && first.Deadline <= state.Now)
        {
            _deadlines.Dequeue();
            if (_tokens.Remove(first.Number, out var token))
            {
                Decide(token, isConfirmed: false, index: 0);
            }
        }
    }

    /// <summary>There is another leader, or none.</summary>
    public void RefuseAll()
    {
        foreach (var token in _tokens.Values)
        {
            Decide(token, isConfirmed: false, index: 0);
        }

        _tokens.Clear();
        _deadlines.Clear();
    }

    private void Decide(long token, bool isConfirmed, long index) =>
        state.Outbox.Filling.Reads.Add(new ReadOutcome(token, isConfirmed, index));
}

namespace RaftNode.Raft.Core.Roles;

/// <summary>
/// Judges whether a learner has caught up (Raft thesis 4.2.1). Each round sends the entries added during the previous one. A round shorter
/// than an election timeout shows that the learner would not delay commits for longer as a voter.
/// </summary>
internal sealed class CatchUp
{
    private long _target;
    private TimeSpan _begunAt;

    /// <summary>Whether the learner has caught up.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Notes how far the learner has acknowledged the log.</summary>
    /// <param name="match">The learner's match index.</param>
    /// <param name="last">The end of the leader's log.</param>
    /// <param name="now">The time.</param>
    /// <param name="longest">The time that a round has to stay below.</param>
    public void Note(long match, long last, TimeSpan now, TimeSpan longest)
    {
        if (_target > 0 && match >= _target)
        {
            IsDone = now - _begunAt < longest;
            _target = 0;
        }

        if (_target == 0)
        {
            _target = last;
            _begunAt = now;
        }
    }
}

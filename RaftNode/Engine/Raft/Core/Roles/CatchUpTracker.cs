namespace RaftNode.Raft.Core.Roles;

/// <summary>Determines whether a learner has caught up with the leader (Raft thesis 4.2.1).</summary>
/// <remarks>
/// Each catch-up round replicates the entries that were added during the previous round. If a round takes less than an election timeout,
/// the learner can become a voter without significantly delaying commits.
/// </remarks>
internal sealed class CatchUpTracker
{
    private long _target;
    private TimeSpan _startedAt;

    /// <summary>Gets a value indicating whether the learner has caught up.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Updates the catch-up state with the learner's current match index.</summary>
    /// <param name="match">The learner's match index.</param>
    /// <param name="last">The index of the leader's last log entry.</param>
    /// <param name="now">The current time.</param>
    /// <param name="timeout">The time within which a round must complete for the learner to count as caught up.</param>
    public void Update(long match, long last, TimeSpan now, TimeSpan timeout)
    {
        if (_target > 0 && match >= _target)
        {
            IsDone = now - _startedAt < timeout;
            _target = 0;
        }

        if (_target == 0)
        {
            _target = last;
            _startedAt = now;
        }
    }
}

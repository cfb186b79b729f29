namespace RaftNode.Server.Loop;

/// <summary>Provides the current time on a Raft node. The time is never earlier than the latest time in the Raft log.</summary>
/// <remarks>
/// If the local clock is behind the log, time keeps advancing from the log's time. As a result, a previous leader whose clock was an hour
/// ahead doesn't freeze time for an hour on the next leader.
/// </remarks>
internal sealed class RaftClock
{
    private long _offset;
    private long _last;

    /// <summary>Returns the current Unix time in milliseconds.</summary>
    /// <param name="localTime">The time according to the local clock.</param>
    /// <param name="minTime">The latest time in the Raft log, or 0 to use the local clock unchanged.</param>
    public long Next(long localTime, long minTime)
    {
        if (minTime == 0)
        {
            return localTime;
        }

        minTime = Math.Max(minTime, _last);
        _offset = localTime >= minTime ? 0 : Math.Max(_offset, minTime - localTime);
        return _last = localTime + _offset;
    }
}

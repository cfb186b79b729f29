namespace RaftNode.Server.Loop;

/// <summary>Provides the current time on a Raft node. The time is never earlier than the latest time in the Raft log.</summary>
/// <remarks>
/// If the local clock is behind the log, time keeps advancing from the log's time. As a result, a previous leader whose clock was an hour
/// ahead doesn't freeze time for an hour on the next leader.
/// </remarks>
internal sealed class GroupClock
{
    private long _ahead;
    private long _last;

    /// <summary>Returns the current Unix time in milliseconds.</summary>
    /// <param name="own">The time according to the local clock.</param>
    /// <param name="least">The latest time in the Raft log, or 0 to use the local clock unchanged.</param>
    public long Next(long own, long least)
    {
        if (least == 0)
        {
            return own;
        }

        least = Math.Max(least, _last);
        _ahead = own >= least ? 0 : Math.Max(_ahead, least - own);
        return _last = own + _ahead;
    }
}

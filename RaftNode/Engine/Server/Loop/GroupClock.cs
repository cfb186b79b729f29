namespace RaftNode.Server.Loop;

/// <summary>
/// The time of a member. It never goes back behind what the log says, and it goes on from there also where this server's own clock is
/// behind: a clock that was an hour ahead on one member does not make the time stand still for an hour on the next.
/// </summary>
internal sealed class GroupClock
{
    private long _ahead;
    private long _last;

    /// <summary>The time, in milliseconds of Unix time.</summary>
    /// <param name="own">The time of this server's clock.</param>
    /// <param name="least">The time that the log says; 0 for a server that has none, whose clock counts.</param>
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

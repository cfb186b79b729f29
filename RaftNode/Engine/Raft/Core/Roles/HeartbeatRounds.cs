namespace RaftNode.Raft.Core.Roles;

/// <summary>Tracks when each heartbeat round was sent and which rounds a quorum has acknowledged (Raft thesis 6.4).</summary>
internal sealed class HeartbeatRounds
{
    /// <summary>
    /// The number of recent heartbeat rounds whose send times are stored. It must be a power of two. A reply to an older round doesn't
    /// renew the lease.
    /// </summary>
    private const int HistorySize = 256;

    private readonly TimeSpan[] _sentAt = new TimeSpan[HistorySize];

    /// <summary>Gets the number of the latest heartbeat round that was sent.</summary>
    public long Last { get; private set; }

    /// <summary>Gets the latest heartbeat round that a quorum has acknowledged.</summary>
    public long Confirmed { get; private set; }

    /// <summary>Gets the send time of the latest round that a quorum has acknowledged, or null if there is none.</summary>
    public TimeSpan? ConfirmedSentAt { get; private set; }

    public long Begin(TimeSpan now)
    {
        Last++;
        _sentAt[Last & (HistorySize - 1)] = now;
        return Last;
    }

    /// <summary>Records that a quorum has acknowledged the specified heartbeat round.</summary>
    /// <returns>True if the round is newer than the previously confirmed round.</returns>
    public bool Confirm(long round)
    {
        if (round <= Confirmed)
        {
            return false;
        }

        Invariant.Assert(round <= Last, "a heartbeat round must be sent before it is acknowledged");
        Confirmed = round;
        ConfirmedSentAt = SentAt(round) ?? ConfirmedSentAt;
        return true;
    }

    /// <summary>Returns the time when a heartbeat round was sent, or null if the round is too old to be tracked.</summary>
    public TimeSpan? SentAt(long round) => Last - round < HistorySize ? _sentAt[round & (HistorySize - 1)] : null;
}

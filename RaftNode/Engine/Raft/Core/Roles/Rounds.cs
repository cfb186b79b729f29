namespace RaftNode.Raft.Core.Roles;

/// <summary>Rounds of heartbeats: when they were sent, and up to which one a quorum has answered (Raft thesis 6.4).</summary>
internal sealed class Rounds
{
    /// <summary>A power of two above the number of rounds in an election timeout. An answer to an older round renews no lease.</summary>
    private const int Remembered = 256;

    private readonly TimeSpan[] _sentAt = new TimeSpan[Remembered];

    /// <summary>The latest round that was sent.</summary>
    public long Last { get; private set; }

    /// <summary>The latest round that a quorum has answered.</summary>
    public long Confirmed { get; private set; }

    /// <summary>The time at which the last round that a quorum has answered was sent; null when there was none.</summary>
    public TimeSpan? ConfirmedSentAt { get; private set; }

    public long Begin(TimeSpan now)
    {
        Last++;
        _sentAt[Last & (Remembered - 1)] = now;
        return Last;
    }

    /// <summary>A quorum has answered up to this round.</summary>
    /// <returns>Whether that is news.</returns>
    public bool Confirm(long round)
    {
        if (round <= Confirmed)
        {
            return false;
        }

        Invariant.Holds(round <= Last, "only rounds that were sent are answered");
        Confirmed = round;
        ConfirmedSentAt = SentAt(round) ?? ConfirmedSentAt;
        return true;
    }

    /// <summary>Returns the time at which a round was sent; null when that is forgotten.</summary>
    public TimeSpan? SentAt(long round) => Last - round < Remembered ? _sentAt[round & (Remembered - 1)] : null;
}

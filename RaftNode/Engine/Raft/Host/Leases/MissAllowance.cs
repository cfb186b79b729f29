namespace RaftNode.Raft.Host.Leases;

/// <summary>A token bucket for the missed leases of one user. While it is empty, none of the user's caches gets a lease.</summary>
/// <param name="refillTime">The time in which the user earns one more miss.</param>
internal sealed class MissAllowance(TimeSpan refillTime)
{
    private const int Capacity = 4;

    /// <summary>The time at which the bucket is full again.</summary>
    private TimeSpan _fullAt;

    public bool IsExhausted(TimeSpan now) => _fullAt - now > refillTime * (Capacity - 1);

    /// <summary>Takes a token. An empty bucket doesn't go into debt, since one network fault makes many caches miss at once.</summary>
    public void Spend(TimeSpan now)
    {
        var missing = Math.Clamp((_fullAt - now).Ticks, 0, refillTime.Ticks * (Capacity - 1));
        _fullAt = now + TimeSpan.FromTicks(missing) + refillTime;
    }
}

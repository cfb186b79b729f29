namespace RaftNode.Raft.Host.Leases;

/// <summary>
/// A token bucket that limits the missed leases of one ACL user. While the bucket is empty, none of the user's near caches is granted a
/// lease.
/// </summary>
/// <param name="refillTime">The time it takes to regain one token.</param>
internal sealed class MissAllowance(TimeSpan refillTime)
{
    private const int Capacity = 4;

    /// <summary>The time at which the bucket will be full again.</summary>
    private TimeSpan _fullAt;

    public bool IsExhausted(TimeSpan now) => _fullAt - now > refillTime * (Capacity - 1);

    /// <summary>
    /// Takes a token. The balance never goes below zero, because a single network failure can make many caches miss at once.
    /// </summary>
    public void Spend(TimeSpan now)
    {
        var missing = Math.Clamp((_fullAt - now).Ticks, 0, refillTime.Ticks * (Capacity - 1));
        _fullAt = now + TimeSpan.FromTicks(missing) + refillTime;
    }
}

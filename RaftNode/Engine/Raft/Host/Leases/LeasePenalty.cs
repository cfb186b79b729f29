namespace RaftNode.Raft.Host.Leases;

/// <summary>Suspends the leases of a cache that keeps delaying writes. The first miss is free; further ones double the pause.</summary>
/// <param name="firstPause">The pause after the second miss.</param>
/// <param name="user">The allowance of the cache's user, which a client can't reset by reconnecting.</param>
internal sealed class LeasePenalty(TimeSpan firstPause, MissAllowance user)
{
    /// <summary>The longest pause, as a multiple of the first. A cache that goes this long without a miss starts over.</summary>
    private const int MaxFactor = 16;

    private TimeSpan? _pausedUntil;
    private int _factor;

    public bool IsSuspended(TimeSpan now) => now < _pausedUntil || user.IsExhausted(now);

    public void NoteMiss(TimeSpan now)
    {
        _factor = now < _pausedUntil + (firstPause * MaxFactor) ? Math.Clamp(2 * _factor, 1, MaxFactor) : 0;
        _pausedUntil = now + (firstPause * _factor);
        user.Spend(now);
    }
}

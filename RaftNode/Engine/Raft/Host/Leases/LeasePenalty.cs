namespace RaftNode.Raft.Host.Leases;

/// <summary>
/// Suspends leases for a near cache that repeatedly delays writes. The first missed lease isn't penalized, and each further miss doubles
/// the suspension.
/// </summary>
/// <param name="firstPause">The length of the suspension after the second miss.</param>
/// <param name="user">The miss allowance of the cache's ACL user, which a client can't reset by reconnecting.</param>
internal sealed class LeasePenalty(TimeSpan firstPause, MissAllowance user)
{
    /// <summary>
    /// The longest suspension, as a multiple of the first. The penalty resets after a cache goes this long without a miss.
    /// </summary>
    private const int MaxFactor = 16;

    private TimeSpan? _pausedUntil;
    private int _factor;

    public bool IsSuspended(TimeSpan now) => now < _pausedUntil || user.IsExhausted(now);

    public void RecordMiss(TimeSpan now)
    {
        _factor = now < _pausedUntil + (firstPause * MaxFactor) ? Math.Clamp(2 * _factor, 1, MaxFactor) : 0;
        _pausedUntil = now + (firstPause * _factor);
        user.Spend(now);
    }
}

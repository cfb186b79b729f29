namespace RaftNode.Raft.Core.Roles;

/// <summary>
/// Tracks when the last client lease granted by this leader expires. Leases can't be revoked, so the leader doesn't give up leadership
/// voluntarily before then.
/// </summary>
/// <remarks>If the leader crashes, the leader stickiness period after its restart covers the remaining lease time.</remarks>
internal sealed class ClientLeaseTracker(RaftState state)
{
    private TimeSpan _end = TimeSpan.MinValue;

    /// <summary>Gets a value indicating whether the leader can step down or transfer leadership without violating a client lease.</summary>
    public bool CanStepDown => state.Settings.Leases.CanStepDown(hasClientLease: state.Now < _end);

    /// <summary>
    /// Grants a client lease for the requested duration, capped at the remaining leader lease. Returns the granted duration.
    /// </summary>
    public TimeSpan Extend(TimeSpan requested, TimeSpan ownLease)
    {
        var length = state.Settings.Leases.GetLeaseDuration(requested, ownLease);
        _end = state.Now + length > _end ? state.Now + length : _end;
        return length;
    }
}

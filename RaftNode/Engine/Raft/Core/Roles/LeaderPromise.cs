namespace RaftNode.Raft.Core.Roles;

/// <summary>
/// The time for which a leader has promised that no other member leads. It cannot take that back, so it keeps the lead until then. After a
/// crash, the loyalty of a member that starts covers the rest.
/// </summary>
internal sealed class LeaderPromise(MemberState state)
{
    private TimeSpan _end = TimeSpan.MinValue;

    /// <summary>Whether the leader may step down, or ask another member to campaign.</summary>
    public bool MayYield => state.Settings.Leases.MayYield(hasPromise: state.Now < _end);

    /// <summary>Promises as much of the wanted time as the leader's own lease allows, and returns that.</summary>
    public TimeSpan Extend(TimeSpan wanted, TimeSpan ownLease)
    {
        var length = state.Settings.Leases.LengthOfPromise(wanted, ownLease);
        _end = state.Now + length > _end ? state.Now + length : _end;
        return length;
    }
}

using RaftNode.Raft.Host;
using RaftNode.Server.Tracking;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Raft.Caches;

/// <summary>
/// Empties the caches of tracking clients while this member hears of no leader. Their keys may change elsewhere, and their connections
/// still look healthy. It repeats that, since stale reads can fill the caches again.
/// </summary>
internal sealed class CutOffCaches(KeyTracking tracking, StoreState state, GroupSettings settings, GroupView group)
{
    private TimeSpan? _contact;
    private long _silentSince;

    public void Tick()
    {
        var contact = group.Node?.Core.LeaderContact;
        if (group.IsServing || !tracking.IsOn || contact != _contact)
        {
            (_contact, _silentSince) = (contact, state.RealNow);
        }
        else if (state.RealNow - _silentSince > settings.LeaderlessMilliseconds)
        {
            _silentSince = state.RealNow;
            tracking.Table.InvalidateAll();
        }
    }
}

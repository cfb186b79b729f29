using RaftNode.Raft.Host;
using RaftNode.Server.Tracking;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Raft.Caches;

/// <summary>Invalidates the caches of CLIENT TRACKING clients while this node has no contact with a leader.</summary>
/// <remarks>
/// The cached keys may change on other nodes while the clients' connections still appear healthy. The invalidation is repeated because
/// stale reads can repopulate the caches.
/// </remarks>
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

using RaftNode.Raft.Host;
using RaftNode.Server.Tracking;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Raft.Caches;

/// <summary>Invalidates the caches of CLIENT TRACKING clients while this node has no contact with a leader.</summary>
/// <remarks>
/// The cached keys may change on other nodes while the clients' connections still appear healthy. The invalidation is repeated because
/// stale reads can repopulate the caches.
/// </remarks>
internal sealed class LeaderlessCacheInvalidator(KeyTracking tracking, StoreState state, RaftHostSettings settings, RaftView group)
{
    private TimeSpan? _contact;
    private long _noContactSince;

    public void Tick()
    {
        var contact = group.Node?.Core.LeaderContact;
        if (group.IsServing || !tracking.IsEnabled || contact != _contact)
        {
            (_contact, _noContactSince) = (contact, state.RealNow);
        }
        else if (state.RealNow - _noContactSince > settings.LeaderlessMilliseconds)
        {
            _noContactSince = state.RealNow;
            tracking.Table.InvalidateAll();
        }
    }
}

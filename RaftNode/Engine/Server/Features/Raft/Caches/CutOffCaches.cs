namespace RaftNode.Server.Features.Raft.Caches;

/// <summary>
/// Empties the caches of tracking clients while this member hears of no leader. Their keys may change elsewhere, and their connections
/// still look healthy. It repeats that, since stale reads can fill the caches again.
/// </summary>
internal sealed class CutOffCaches(ServerContext server, GroupView group)
{
    private TimeSpan? _contact;
    private long _silentSince;

    public void Tick()
    {
        var contact = group.Node?.Core.LeaderContact;
        if (group.IsServing || !server.Tracking.IsOn || contact != _contact)
        {
            (_contact, _silentSince) = (contact, server.State.RealNow);
        }
        else if (server.State.RealNow - _silentSince > server.Configuration.Group.LeaderlessMilliseconds)
        {
            _silentSince = server.State.RealNow;
            server.Tracking.Table.InvalidateAll();
        }
    }
}

using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Tracking;

namespace RaftNode.Server.Features.ClientCaching;

/// <summary>
/// Provides the commands, setting and INFO statistics for client-side caching, which <see cref="KeyTracking"/> implements.
/// </summary>
internal sealed class ClientCachingFeature : Feature
{
    /// <summary>The maximum number of tracked keys (<c>tracking-table-max-keys</c>). The default matches Redis.</summary>
    private long _maxKeys = 1_000_000;
    private TrackingTable? _table;

    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
        [Setting.Number("tracking-table-max-keys", () => _maxKeys, SetMaxKeys, 0, long.MaxValue)];

    public override FeatureParts Attach(ServerContext server)
    {
        var tracking = server.Tracking;
        _table = tracking.Table;
        SetMaxKeys(_maxKeys);
        return new FeatureParts
        {
            Commands = CommandGroup.Connection.Of(new TrackingCommands(tracking, server.Sessions).Definitions),
            Info =
            [
                new InfoSection("Clients", () => [("tracking_clients", tracking.ClientCount)]),
                new InfoSection("Stats", () =>
                [
                    ("tracking_total_keys", tracking.Table.KeyCount),
                    ("tracking_total_items", tracking.Table.ItemCount),
                    ("tracking_total_prefixes", tracking.PrefixCount),
                ]),
            ],
            RemoveSession = tracking.Stop,
        };
    }

    private void SetMaxKeys(long count)
    {
        _maxKeys = count;
        _table?.MaxKeys = count;
    }
}

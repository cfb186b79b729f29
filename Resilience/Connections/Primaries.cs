using System.Diagnostics;
using System.Net;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Tracks which servers are primaries, and since when.</summary>
/// <remarks>
/// During a failover, the client keeps a write queued for the failed primary. Replies from a replica or from the new primary don't show
/// that this write is making progress, so they must not extend its timeout.
/// </remarks>
internal sealed class Primaries
{
    /// <summary>Maps each primary to the timestamp when it was first seen. It's null until the client connects to a primary.</summary>
    private volatile Dictionary<EndPoint, long>? _since;

    /// <summary>Records the connected primaries. If none is connected, the previous list is kept.</summary>
    public void Observe(IServer[] servers)
    {
        var now = Stopwatch.GetTimestamp();
        var since = servers.Where(server => server is { IsConnected: true, IsReplica: false })
            .ToDictionary(server => server.EndPoint, server => _since?.GetValueOrDefault(server.EndPoint, now) ?? 0);
        _since = since.Count > 0 ? since : _since;
    }

    /// <summary>Returns whether a server has been a primary since the timestamp. Always true if no primary has been seen.</summary>
    public bool WasPrimaryAt(EndPoint server, long timestamp) =>
        _since is not { } since || since.GetValueOrDefault(server, long.MaxValue) < timestamp;
}

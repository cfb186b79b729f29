using System.Diagnostics;
using System.Net;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Tracks the servers to which the client sends its writes.</summary>
/// <remarks>During a failover, a write waits for the lost primary while a replica or the new primary answers other commands.</remarks>
internal sealed class Primaries
{
    /// <summary>The timestamp at which each primary was first seen, or null if the client has never had one.</summary>
    private volatile Dictionary<EndPoint, long>? _since;

    /// <summary>Records the client's connected primaries. If it has none, the last ones are kept, because writes wait for them.</summary>
    public void Observe(IServer[] servers)
    {
        var now = Stopwatch.GetTimestamp();
        var since = servers.Where(server => server is { IsConnected: true, IsReplica: false })
            .ToDictionary(server => server.EndPoint, server => _since?.GetValueOrDefault(server.EndPoint, now) ?? 0);
        _since = since.Count > 0 ? since : _since;
    }

    /// <summary>Returns whether a server has been a primary since before a timestamp, or the client has only ever had replicas.</summary>
    public bool WasPrimaryAt(EndPoint server, long timestamp) =>
        _since is not { } since || since.GetValueOrDefault(server, long.MaxValue) < timestamp;
}

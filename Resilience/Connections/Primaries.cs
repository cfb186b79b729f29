using System.Diagnostics;
using System.Net;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Tracks the servers to which the client sends its writes.</summary>
/// <remarks>During a failover, a write waits for the lost primary while a replica or the new primary answers other commands.</remarks>
internal sealed class Primaries
{
    private volatile Snapshot? _last;

    /// <summary>Records the client's connected primaries. If it has none, the last ones are kept, because writes wait for them.</summary>
    public void Observe(IServer[] servers)
    {
        var endpoints = servers.Where(server => server is { IsConnected: true, IsReplica: false }).Select(one => one.EndPoint).ToHashSet();
        if (endpoints.Count > 0 && _last?.Endpoints.SetEquals(endpoints) is not true)
        {
            _last = new(endpoints, Since: _last is null ? 0 : Stopwatch.GetTimestamp());
        }
    }

    /// <summary>Returns whether a command that started at the specified timestamp was sent to its key's current owner.</summary>
    public bool WasSentTo(EndPoint owner, long startedAt) =>
        _last is not { } last || (last.Endpoints.Contains(owner) && last.Since < startedAt);

    private sealed record Snapshot(HashSet<EndPoint> Endpoints, long Since);
}

using System.Collections.Concurrent;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Connections;

namespace RedisTopologies.Hosting.Relay;

/// <summary>Finds the current primary. In the common case, this takes one <c>ROLE</c> command to the last known primary.</summary>
/// <param name="topology">The topology.</param>
/// <param name="latest">Returns the last observation of the topology, or null before the topology is formed.</param>
/// <param name="observe">Queries all nodes.</param>
/// <param name="connect">Creates a connection to a node.</param>
internal sealed class PrimaryLocator(
    RedisTopologyResource topology,
    Func<TopologyDescription?> latest,
    Func<CancellationToken, Task<TopologyDescription>> observe,
    Func<RedisEndpoint, CancellationToken, Task<NodeConnection>> connect) : IAsyncDisposable
{
    private static readonly RedisCommand Role = RedisCommand.Create("ROLE");

    private readonly ConcurrentDictionary<RedisEndpoint, NodeConnection> _connections = new();

    /// <summary>Queries the nodes and returns the change to apply to the route. Calls must not overlap.</summary>
    public async Task<Func<RelayRoute, RelayRoute>> LocateAsync(CancellationToken cancellationToken)
    {
        if (latest() is not { } last)
        {
            return route => route;
        }

        // After a migration, no node is the primary. Any node still serves reads.
        if (topology.IsRetired && last.Nodes.FirstOrDefault(node => node.Role == NodeRole.Replica) is { } reader)
        {
            return route => route.To(reader.Endpoint);
        }

        if (last.Masters is [var primary] && await IsPrimaryAsync(primary, cancellationToken).ConfigureAwait(false))
        {
            return route => route.To(primary);
        }

        try
        {
            var observed = await observe(cancellationToken).ConfigureAwait(false);
            return route => route.After(observed);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // The watcher makes the same call and logs its failures.
            return route => route with { IsReachable = false };
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var connection in _connections.Values)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<bool> IsPrimaryAsync(RedisEndpoint node, CancellationToken cancellationToken)
    {
        try
        {
            if (!_connections.TryGetValue(node, out var connection))
            {
                _connections[node] = connection = await connect(node, cancellationToken).ConfigureAwait(false);
            }

            var reply = await connection.ExecuteAsync(Role, cancellationToken).ConfigureAwait(false);
            return reply.AsArray() is [var role, ..] && role.AsString() == "master";
        }
        catch (RedisException)
        {
            return false;
        }
    }
}

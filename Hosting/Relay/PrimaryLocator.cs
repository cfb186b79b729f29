using System.Collections.Concurrent;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.Resp;

namespace RedisTopologies.Hosting.Relay;

/// <summary>
/// Finds the current primary of a topology. In the common case, this requires a single <c>ROLE</c> command to the last known primary.
/// </summary>
/// <param name="topology">The topology.</param>
/// <param name="latest">Returns the latest observation of the topology, or null before the topology is formed.</param>
/// <param name="observe">Queries all nodes.</param>
/// <param name="connect">Creates a connection to a node.</param>
internal sealed class PrimaryLocator(
    RedisTopologyResource topology,
    Func<TopologyDescription?> latest,
    Func<CancellationToken, Task<TopologyDescription>> observe,
    Func<RedisEndpoint, Task<NodeConnection>> connect) : IAsyncDisposable
{
    private static readonly RedisCommand Role = RedisCommand.Create("ROLE");

    private readonly ConcurrentDictionary<RedisEndpoint, Lazy<Task<NodeConnection>>> _connections = new();

    /// <summary>Locates the primary and returns a function that updates the relay's route accordingly.</summary>
    public async Task<Func<RelayRoute, RelayRoute>> LocateAsync(CancellationToken cancellationToken)
    {
        if (latest() is not { } last)
        {
            return route => route;
        }

        // A topology that was retired by a migration has no primary, but any of its nodes can still serve reads.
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
            // Don't log the failure here. The watcher runs the same query and logs its own failures.
            return route => route with { IsReachable = false };
        }
    }

    /// <summary>
    /// Sends the command that a node needs before the relay forwards a client to it. Errors are ignored because older servers may not
    /// support the command.
    /// </summary>
    public async Task PrepareAsync(RedisEndpoint node, CancellationToken cancellationToken)
    {
        if (topology.RelayPreparation is { } command)
        {
            await TryExecuteAsync(node, command, waitToConnect: true, cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var connection in _connections.Values)
        {
            await (await connection.Value.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<bool> IsPrimaryAsync(RedisEndpoint node, CancellationToken cancellationToken) =>
        (await TryExecuteAsync(node, Role, waitToConnect: false, cancellationToken).ConfigureAwait(false)).AsArray() is [var role, ..]
        && role.AsString() == "master";

    /// <summary>Sends a command to a node and returns the reply, or a RESP null if the command failed.</summary>
    private async Task<RespValue> TryExecuteAsync(
        RedisEndpoint node, RedisCommand command, bool waitToConnect, CancellationToken cancellationToken)
    {
        try
        {
            var connection = await _connections.GetOrAdd(node, endpoint => new(() => connect(endpoint))).Value.ConfigureAwait(false);
            if (waitToConnect)
            {
                await connection.WaitUntilConnectedAsync(cancellationToken).ConfigureAwait(false);
            }

            return await connection.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
        }
        catch (RedisException)
        {
            return RespValue.Null;
        }
    }
}

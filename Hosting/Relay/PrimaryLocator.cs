using System.Collections.Concurrent;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.Resp;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Relay;

/// <summary>
/// Finds the current primary of a topology. In the common case, this requires a single <c>ROLE</c> command to the last known primary.
/// </summary>
/// <param name="plan">The plan of the topology.</param>
/// <param name="latest">Returns the latest observation of the topology, or null before the topology is formed.</param>
/// <param name="observe">Queries all nodes.</param>
/// <param name="connect">Creates a connection to a node.</param>
internal sealed class PrimaryLocator(
    TopologyPlan plan,
    Func<TopologyDescription?> latest,
    Func<CancellationToken, Task<TopologyDescription>> observe,
    Func<RedisEndpoint, Task<NodeConnection>> connect) : IAsyncDisposable
{
    private static readonly RedisCommand Role = RedisCommand.Create("ROLE");

    private readonly ConcurrentDictionary<RedisEndpoint, Lazy<Task<NodeConnection>>> _connections = new();

    /// <summary>Gets the node that clients should use according to the latest observation, or null if there is none.</summary>
    /// <remarks>A topology that was retired by a migration has no primary, but any of its nodes can still serve reads.</remarks>
    public RedisEndpoint? LastObserved => latest() switch
    {
        { } last when plan.Membership.IsRetired && last.Nodes.FirstOrDefault(node => node.Role == NodeRole.Replica) is { } reader =>
            reader.Endpoint,
        { Masters: [var primary] } => primary,
        _ => null,
    };

    /// <summary>Locates the primary and returns a function that updates the relay's route accordingly.</summary>
    /// <param name="target">The node that the relay currently forwards to, or null.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<Func<RelayRoute, RelayRoute>> LocateAsync(RedisEndpoint? target, CancellationToken cancellationToken)
    {
        if (latest() is null)
        {
            return route => route;
        }

        var expected = LastObserved;
        if (expected is { } primary
            && (plan.Membership.IsRetired || await IsPrimaryAsync(primary, cancellationToken).ConfigureAwait(false)))
        {
            return route => route.To(primary);
        }

        try
        {
            var observed = await observe(cancellationToken).ConfigureAwait(false);
            if (observed.Masters is [] && (expected ?? target) is { } last
                && observed.Nodes.Any(node => node.Endpoint == last && node.Role == NodeRole.Unknown)
                && await TryExecuteAsync(last, Role, waitToConnect: false, cancellationToken).ConfigureAwait(false) is { IsRejected: true })
            {
                // The node is running, and no other has replaced it. A client may need to reach it, for example to send SCRIPT KILL.
                return route => route.To(last);
            }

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
        if (plan.Resource.RelayPreparation is { } command)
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
        (await TryExecuteAsync(node, Role, waitToConnect: false, cancellationToken).ConfigureAwait(false)).Reply.AsArray() is [var role, ..]
        && role.AsString() == "master";

    /// <summary>
    /// Sends a command to a node. Returns the reply, which is a RESP null after any failure, and whether the node replied with an error.
    /// </summary>
    private async Task<(RespValue Reply, bool IsRejected)> TryExecuteAsync(
        RedisEndpoint node, RedisCommand command, bool waitToConnect, CancellationToken cancellationToken)
    {
        try
        {
            var connection = await _connections.GetOrAdd(node, endpoint => new(() => connect(endpoint))).Value.ConfigureAwait(false);
            if (waitToConnect)
            {
                await connection.WaitUntilConnectedAsync(cancellationToken).ConfigureAwait(false);
            }

            return (await connection.ExecuteAsync(command, cancellationToken).ConfigureAwait(false), false);
        }
        catch (RedisException failure)
        {
            // An error during the handshake is the inner exception of a connection failure.
            return (RespValue.Null, failure.GetBaseException() is RedisServerException);
        }
    }
}

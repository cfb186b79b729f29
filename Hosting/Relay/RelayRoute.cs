using RedisLib;
using RedisLib.Administration;

namespace RedisTopologies.Hosting.Relay;

/// <summary>The action that the relay takes for a client connection.</summary>
internal enum RelayAction
{
    Forward,
    Wait,
    Close,
}

/// <summary>The rules that decide where the relay sends clients. This type is pure: it uses no sockets and no clock.</summary>
/// <param name="Target">The last known primary, or null if no node is the primary.</param>
/// <param name="IsReachable">Whether the target replied to the last check.</param>
/// <param name="IsPaused">Whether requests to the target are held back because a planned failover is in progress.</param>
internal sealed record RelayRoute(RedisEndpoint? Target = null, bool IsReachable = false, bool IsPaused = false)
{
    /// <summary>Whether a new client can be connected to <see cref="Target"/> now.</summary>
    public bool AcceptsClients => IsReachable && !IsPaused;

    /// <summary>Returns the action for a client that is already connected to a node.</summary>
    public RelayAction ActionFor(RedisEndpoint node) =>
        node != Target ? RelayAction.Close : IsPaused ? RelayAction.Wait : RelayAction.Forward;

    /// <summary>Returns the route to a node that is known to be the primary. A pause ends when the primary changes.</summary>
    public RelayRoute To(RedisEndpoint primary) => new(primary, IsReachable: true, IsPaused: IsPaused && primary == Target);

    /// <summary>Returns the route that follows from an observation of the topology.</summary>
    public RelayRoute After(TopologyDescription observed)
    {
        if (observed.Masters is [var primary])
        {
            return To(primary);
        }

        // An unresponsive primary may only be busy. Its clients stay connected until another node takes over.
        var role = observed.Nodes.FirstOrDefault(node => node.Endpoint == Target)?.Role;
        return role is NodeRole.Unknown or NodeRole.Master ? this with { IsReachable = false } : new RelayRoute();
    }
}

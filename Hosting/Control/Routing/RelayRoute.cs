using RedisLib;
using RedisLib.Administration;

namespace RedisTopologies.Hosting.Control.Routing;

/// <summary>Specifies the action that the relay takes for a client connection.</summary>
internal enum RelayAction
{
    Forward,
    Wait,
    Close,
}

/// <summary>Represents the immutable routing state of the relay. This type performs no I/O and doesn't depend on time.</summary>
/// <param name="Target">The last known primary, or null if there is no primary.</param>
/// <param name="IsReachable">Whether the target responded to the last check.</param>
/// <param name="IsPaused">Whether requests to the target are paused because a planned failover is in progress.</param>
internal sealed record RelayRoute(RedisEndpoint? Target = null, bool IsReachable = false, bool IsPaused = false)
{
    /// <summary>Gets a value indicating whether new clients can currently be connected to <see cref="Target"/>.</summary>
    public bool AcceptsClients => IsReachable && !IsPaused;

    /// <summary>Returns the action to take for a client that is already connected to the given node.</summary>
    public RelayAction ActionFor(RedisEndpoint node) =>
        node != Target ? RelayAction.Close : IsPaused ? RelayAction.Wait : RelayAction.Forward;

    /// <summary>Returns a route to the given primary. If the primary has changed, the new route is no longer paused.</summary>
    public RelayRoute To(RedisEndpoint primary) => new(primary, IsReachable: true, IsPaused: IsPaused && primary == Target);

    /// <summary>Returns the updated route after an observation of the topology.</summary>
    public RelayRoute After(TopologyDescription observed)
    {
        if (observed.Masters is [var primary])
        {
            return To(primary);
        }

        // An unresponsive primary may just be busy, so keep its clients connected until another node takes over.
        var role = observed.Nodes.FirstOrDefault(node => node.Endpoint == Target)?.Role;
        return role is NodeRole.Unknown or NodeRole.Master ? this with { IsReachable = false } : new RelayRoute();
    }
}

using RedisLib;

namespace Aspire.Hosting;

/// <summary>Provides extension methods for injecting network faults into a Redis topology.</summary>
public static class RedisTopologyFaultExtensions
{
    /// <summary>
    /// Routes all traffic to the nodes through a relay in the AppHost, and adds commands that partition nodes, add latency or replication
    /// lag, limit bandwidth, reset connections and drop replies.
    /// </summary>
    /// <remarks>
    /// The relay needs no administrator rights, and it is never published. It supports process nodes and container nodes. A topology
    /// with persistent nodes starts without it, and the commands fail with the reason.
    /// </remarks>
    /// <param name="builder">The topology resource builder.</param>
    /// <param name="enabled"><see langword="false"/> to turn fault injection off again.</param>
    /// <returns>The <see cref="IResourceBuilder{T}"/> for chaining.</returns>
    [AspireExport]
    public static IResourceBuilder<T> WithFaultInjection<T>(this IResourceBuilder<T> builder, bool enabled = true)
        where T : RedisTopologyResource => RedisTopologySettingsExtensions.Change(builder, settings => settings.FaultInjection = enabled);

    /// <summary>Returns the address of a running node that injected network faults don't affect.</summary>
    /// <param name="node">The node.</param>
    /// <returns>An address that uses TLS only if the node's <c>tcp</c> endpoint does.</returns>
    [AspireExportIgnore(Reason = "The return type can't be exported.")]
    public static RedisEndpoint GetDirectEndpoint(this IRedisNodeResource node)
    {
        ArgumentNullException.ThrowIfNull(node);
        var endpoint = node.GetEndpoint(RedisTopologyResource.EndpointName);
        return new(endpoint.Host, node.Topology.NodesInModel?.Plan?.Faults.DirectPorts.GetValueOrDefault(node.Name)?.Port ?? endpoint.Port);
    }
}

using RedisLib.Connections;

namespace RedisLib.Administration;

/// <summary>
/// Shares an administrator's connections, so that monitoring doesn't need a second connection to each node. Every administrator that
/// <see cref="TopologyAdministrator.Create"/> returns implements this interface.
/// </summary>
internal interface INodeAdministrator : IResizableAdministrator
{
    /// <summary>Returns the connection to a node, which is created if necessary. Don't dispose it or send blocking commands.</summary>
    /// <remarks>
    /// Call this method for each use, because <see cref="IResizableAdministrator.SetDataNodes"/> can close the connections to servers that
    /// aren't part of the topology.
    /// </remarks>
    /// <param name="node">The node's announced endpoint.</param>
    /// <exception cref="ObjectDisposedException">The administrator has been disposed.</exception>
    NodeConnection GetConnection(RedisEndpoint node);
}

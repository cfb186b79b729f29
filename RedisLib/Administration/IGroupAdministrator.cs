namespace RedisLib.Administration;

/// <summary>
/// Administers a Raft group, whose nodes can be added and removed while it is running. <see cref="TopologyAdministrator.Create"/> returns
/// an implementation of this interface for <see cref="RedisMode.Raft"/>.
/// </summary>
internal interface IGroupAdministrator : ITopologyAdministrator
{
    /// <summary>
    /// Sets the servers that should be in the group. <see cref="ITopologyAdministrator.FormAsync"/> then adds any that don't yet belong to
    /// a group. An existing node that is not listed stays in the group until it is removed explicitly.
    /// </summary>
    /// <param name="servers">The client endpoints of the servers. At least one is required.</param>
    void Expect(IReadOnlyList<RedisEndpoint> servers);

    /// <summary>
    /// Permanently removes a node from the group, even if the node is unreachable, and waits for the change to be committed.
    /// </summary>
    /// <remarks>
    /// If the node is the leader, it transfers leadership first. The server can be stopped afterward. To rejoin the group, it must start
    /// with an empty data directory.
    /// </remarks>
    /// <param name="member">The client endpoint of the node. If the node is not in the group, the method does nothing.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <exception cref="RedisException">The node is the last one in the group, or the remaining nodes would not have a quorum.</exception>
    Task RemoveAsync(RedisEndpoint member, CancellationToken cancellationToken);
}

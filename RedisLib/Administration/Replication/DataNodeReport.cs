namespace RedisLib.Administration.Replication;

/// <summary>The result of querying a data node for its role.</summary>
/// <param name="Endpoint">The endpoint at which the node was queried.</param>
/// <param name="Role">The node's role, or null if the query failed.</param>
/// <param name="Error">The reason why the query failed, or null if it succeeded.</param>
internal sealed record DataNodeReport(RedisEndpoint Endpoint, RoleReply? Role, string? Error)
{
    /// <summary>Gets whether the node is reachable but doesn't allow this user to query its role.</summary>
    public bool IsRoleDenied { get; init; }

    /// <summary>
    /// Gets the offset and key count of a replica that is disconnected from its master. Null for other nodes, or if the replica didn't
    /// report them.
    /// </summary>
    public StaleCopy? Copy { get; init; }

    /// <summary>Gets whether the node is a replica that is synchronized with its master.</summary>
    public bool IsInSync => Role is { Role: NodeRole.Replica, IsLinkUp: true };

    /// <summary>Gets whether the node is a replica that is disconnected from its master but still has the replicated data.</summary>
    public bool HasStaleCopy => Role is { HasStaleCopy: true };
}

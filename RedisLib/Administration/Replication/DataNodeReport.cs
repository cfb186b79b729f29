namespace RedisLib.Administration.Replication;

/// <summary>The answer of a data node to the question for its role.</summary>
/// <param name="Endpoint">The address at which it was asked.</param>
/// <param name="Role">The node's role, or null when it did not answer.</param>
/// <param name="Problem">The reason why it did not answer, or null.</param>
internal sealed record DataNodeReport(RedisEndpoint Endpoint, RoleReply? Role, string? Problem)
{
    /// <summary>Whether it answers and does not tell its role to this user.</summary>
    public bool HidesRole { get; init; }

    /// <summary>The data of a replica that has lost its master; null for other nodes, and when it has not said.</summary>
    public StaleCopy? Copy { get; init; }

    /// <summary>Whether it is a replica that has its master's data and gets new writes.</summary>
    public bool IsInSync => Role is { Role: NodeRole.Replica, IsLinkUp: true };

    /// <summary>Whether it is a replica that has lost its master and still has its copy.</summary>
    public bool HasStaleCopy => Role is { HasStaleCopy: true };
}

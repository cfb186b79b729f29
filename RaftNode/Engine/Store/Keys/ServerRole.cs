namespace RaftNode.Store.Keys;

/// <summary>The server's role in Redis replication and in Raft, which determines how keys expire and whether they are evicted.</summary>
/// <remarks>The default value is a standalone master or a Raft leader.</remarks>
/// <param name="Replication">The server's role in Redis replication.</param>
/// <param name="ReplicaIgnoresMaxMemory">The value of <c>replica-ignore-maxmemory</c>, which applies only to a standalone replica.</param>
/// <param name="IsRaftFollower">Whether the server is a Raft node that isn't serving as the leader.</param>
/// <param name="IsApplyingLog">Whether the server is currently applying a log entry, an AOF, or data from its master.</param>
internal readonly record struct ServerRole(
    ReplicationRole Replication, bool ReplicaIgnoresMaxMemory, bool IsRaftFollower, bool IsApplyingLog);

/// <summary>The role of a server in Redis replication.</summary>
internal enum ReplicationRole
{
    /// <summary>The server has no master.</summary>
    Master,

    /// <summary>A standalone replica that may still execute client writes.</summary>
    WritableReplica,

    /// <summary>A standalone replica whose data is changed only by its master.</summary>
    ReadOnlyReplica,

    /// <summary>A node of a Raft group that is importing data from a master.</summary>
    ImportingNode,
}

/// <summary>Sets <see cref="ServerRole.IsApplyingLog"/> until the scope is disposed. Scopes can be nested.</summary>
internal readonly ref struct ReplayScope
{
    private readonly StoreState _state;
    private readonly bool _wasApplyingLog;

    public ReplayScope(StoreState state)
    {
        _state = state;
        _wasApplyingLog = state.Role.IsApplyingLog;
        state.Role = state.Role with { IsApplyingLog = true };
    }

    /// <summary>Restores only <see cref="ServerRole.IsApplyingLog"/>, because a replayed command may have changed the role.</summary>
    public void Dispose() => _state.Role = _state.Role with { IsApplyingLog = _wasApplyingLog };
}

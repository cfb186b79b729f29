namespace RaftNode.Server.Features.Replication.Shared;

/// <summary>
/// Gives the replica code of a standalone server access to the replication IDs and offset that the server shares with its own replicas.
/// </summary>
internal interface IDownstream
{
    /// <summary>Gets the replication ID and offset of the current data.</summary>
    ReplicationPosition Position { get; }

    /// <summary>
    /// Gets whether another server might share the history at <see cref="Position"/>, so that a partial resynchronization is worth
    /// attempting.
    /// </summary>
    bool HasHistory { get; }

    /// <summary>Gets whether a FAILOVER is in progress. REPLICAOF is rejected during a failover.</summary>
    bool IsFailingOver { get; }

    /// <summary>Called when the server becomes a replica. Its own writes are no longer added to the replication stream.</summary>
    void Demoted();

    /// <summary>Called when the server becomes a master. Its replication history continues under a new replication ID.</summary>
    void Promoted();

    /// <summary>
    /// Starts a new replication history at the given position, such as after the master's snapshot has replaced the data.
    /// </summary>
    void Restart(ReplicationPosition position);

    /// <summary>Called when the master accepts a partial resynchronization, possibly with a new replication ID.</summary>
    void Continue(string id);

    /// <summary>Appends applied bytes from the master's replication stream to the backlog and advances the offset.</summary>
    void Relay(ReadOnlySpan<byte> bytes);
}

namespace RaftNode.Server.Features.Replication.Shared;

/// <summary>A single server's side towards its replicas, as the following side sees it. It keeps the ids and the offset.</summary>
internal interface IDownstream
{
    /// <summary>The place that the data has reached.</summary>
    ReplicationPosition Position { get; }

    /// <summary>Whether another server may share <see cref="Position"/>, so that a partial resynchronisation is worth a try.</summary>
    bool HasHistory { get; }

    /// <summary>Whether FAILOVER is under way. REPLICAOF is refused meanwhile.</summary>
    bool IsFailingOver { get; }

    /// <summary>The server has become a replica: its own changes no longer enter the stream.</summary>
    void Demoted();

    /// <summary>The server has become a master, whose history goes on under a new id.</summary>
    void Promoted();

    /// <summary>The master's snapshot has replaced the data.</summary>
    void Restart(ReplicationPosition position);

    /// <summary>The master continues the history, possibly under a new id.</summary>
    void Continue(string id);

    /// <summary>Takes bytes of the master's stream that have been applied, and advances the offset.</summary>
    void Relay(ReadOnlySpan<byte> bytes);
}

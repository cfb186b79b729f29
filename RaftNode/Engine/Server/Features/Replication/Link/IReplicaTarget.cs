using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>
/// Applies the snapshot and replication stream received from a master. Implementations throw <see cref="NotAppliedException"/> to stop the
/// replication link.
/// </summary>
internal interface IReplicaTarget
{
    /// <summary>Gets the replication position from which a new connection resumes, or null to request a full resynchronization.</summary>
    ReplicationPosition? Position { get; }

    /// <summary>
    /// Gets a description of the target's complete copy of the data, or null if it hasn't synchronized since the last REPLICAOF.
    /// </summary>
    ReplicaCopy? Copy { get; }

    /// <summary>Gets the replication offset that can be acknowledged to the master.</summary>
    long AcknowledgedOffset { get; }

    /// <summary>
    /// Gets whether the target can accept more of the snapshot or replication stream. The link stops reading while this is false.
    /// </summary>
    bool IsReady { get; }

    /// <summary>
    /// Called when the master accepts a partial resynchronization from <see cref="Position"/>, possibly with a new replication ID.
    /// </summary>
    /// <param name="id">The replication ID.</param>
    /// <param name="source">The <see cref="MasterInfo.Identity"/> of the master.</param>
    void Continue(string id, string source);

    /// <summary>
    /// Loads a snapshot incrementally. The link runs a few steps per event loop iteration, and disposes the enumerator if it stops early.
    /// </summary>
    /// <param name="snapshot">A seekable stream that contains the complete RDB file. The link disposes the stream.</param>
    /// <param name="position">The replication position at which the snapshot was taken.</param>
    /// <param name="source">The <see cref="MasterInfo.Identity"/> of the master.</param>
    /// <returns>
    /// A sequence that yields the number of bytes loaded so far after each step. A step should take well under a millisecond.
    /// </returns>
    IEnumerable<long> Load(Stream snapshot, ReplicationPosition position, string source);

    /// <summary>Applies the next command or transaction from the replication stream. The unit is valid only during the call.</summary>
    void Apply(StreamUnit unit);
}

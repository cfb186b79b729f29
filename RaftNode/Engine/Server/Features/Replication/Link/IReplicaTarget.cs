using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>Takes a master's snapshot and stream. A method throws <see cref="NotAppliedException"/> to stop the link.</summary>
internal interface IReplicaTarget
{
    /// <summary>The place after the last unit taken, where a new connection resumes; null asks for a snapshot.</summary>
    ReplicationPosition? Position { get; }

    /// <summary>The complete copy that the target holds, or null if it has not synchronized since the last REPLICAOF.</summary>
    ReplicaCopy? Copy { get; }

    /// <summary>The offset that the master may count on.</summary>
    long AcknowledgedOffset { get; }

    /// <summary>Whether it takes more of the snapshot or the stream now. The link does not read meanwhile.</summary>
    bool IsReady { get; }

    /// <summary>The master goes on after <see cref="Position"/>, possibly under a new id.</summary>
    /// <param name="id">The replication ID.</param>
    /// <param name="source">The <see cref="MasterInfo.Identity"/> of the master.</param>
    void Continue(string id, string source);

    /// <summary>Returns the steps that load a snapshot. The link takes some in each round, and disposes of them if it ends early.</summary>
    /// <param name="snapshot">The whole RDB file, seekable. The link disposes of it.</param>
    /// <param name="position">The place in the stream that the snapshot has.</param>
    /// <param name="source">The <see cref="MasterInfo.Identity"/> of the master.</param>
    /// <returns>A step should take a fraction of a millisecond. Its value is the number of bytes loaded so far.</returns>
    IEnumerable<long> Load(Stream snapshot, ReplicationPosition position, string source);

    /// <summary>Takes the next unit of the stream, which is valid during the call.</summary>
    void Apply(StreamUnit unit);
}

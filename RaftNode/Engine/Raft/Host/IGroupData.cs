using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Snapshots;
using RaftNode.Raft.Host.Entries;

namespace RaftNode.Raft.Host;

/// <summary>The data that the members of a group have in common. The same entries in the same order make the same data.</summary>
internal interface IGroupData
{
    /// <summary>The time of the latest entry that was executed, in milliseconds of Unix time: the leader's goes on from there.</summary>
    long Time { get; }

    /// <summary>The time of this server, in milliseconds of Unix time; it never goes back behind <see cref="Time"/>.</summary>
    long Now { get; }

    bool IsTakingSnapshot { get; }

    /// <summary>Whether entries must wait for a running snapshot, which would otherwise take too much memory.</summary>
    bool IsSnapshotOverloaded { get; }

    /// <summary>Copies a slice of an entry's long string ahead, so that <see cref="Execute"/> is quick.</summary>
    /// <returns>Whether there is more to do before it is executed.</returns>
    bool CopySome(ReadOnlyMemory<byte> payload);

    /// <summary>Executes an entry. Subscribers get its messages only if <paramref name="isNews"/>.</summary>
    /// <exception cref="EntryException">The entry cannot be executed, and the data differs from the group's.</exception>
    void Execute(ReadOnlyMemory<byte> payload, bool isNews);

    /// <summary>Begins to write the present data. The result is reported on the thread of the event loop.</summary>
    void BeginSnapshot(ISnapshotTarget target, Action<SnapshotResult> done);

    /// <summary>Cancels a running snapshot, and returns once its result is reported.</summary>
    void StopSnapshot();

    /// <summary>Empties the data and begins to load a snapshot. The load closes the stream.</summary>
    ISnapshotLoad BeginLoad(Stream snapshot);

    void Clear();
}

/// <summary>A snapshot that is being loaded.</summary>
internal interface ISnapshotLoad : IDisposable
{
    /// <summary>Loads some more.</summary>
    /// <returns>False when all is loaded.</returns>
    /// <exception cref="RdbException">The snapshot is damaged; the data is empty.</exception>
    /// <exception cref="IOException">The snapshot cannot be read; the data is empty.</exception>
    bool Step();
}

using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Raft.Host;

/// <summary>A member's log on its disk, as the event loop uses it.</summary>
internal interface IGroupLog : IDisposable
{
    /// <summary>The number of the last write that is on the disk, with all before it.</summary>
    long Durable { get; }

    /// <summary>The failure of the disk, or null. After a failure nothing more will be on the disk.</summary>
    DiskException? Problem { get; }

    /// <summary>The number of bytes that were posted and are not on the disk.</summary>
    long PendingBytes { get; }

    LogStatistics Statistics { get; }

    /// <summary>Queues a write for the next <see cref="Flush"/>.</summary>
    void Post(LogWrite write);

    /// <summary>Begins the queued writes.</summary>
    void Flush(DiskNeed need);

    /// <summary>Lets go of entries up to an index, which a snapshot on the disk contains.</summary>
    void PostCompact(long index);
}

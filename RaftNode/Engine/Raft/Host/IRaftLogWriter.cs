using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Raft.Host;

/// <summary>Provides the event loop's view of a node's write-ahead log.</summary>
internal interface IRaftLogWriter : IDisposable
{
    /// <summary>Gets the sequence number of the last persisted write. All earlier writes are also persisted.</summary>
    long Durable { get; }

    /// <summary>Gets the disk error, or null if there is none. No further writes are persisted after an error.</summary>
    DiskException? Error { get; }

    /// <summary>Gets the number of bytes that are queued but not yet persisted.</summary>
    long PendingBytes { get; }

    LogStatistics Statistics { get; }

    /// <summary>Queues a write for the next call to <see cref="Flush"/>.</summary>
    void Post(LogWrite write);

    /// <summary>Starts writing the queued writes to disk.</summary>
    void Flush(FlushMode mode);

    /// <summary>
    /// Queues the deletion of the entries up to the specified index. A persisted snapshot must already cover those entries.
    /// </summary>
    void PostCompact(long index);
}

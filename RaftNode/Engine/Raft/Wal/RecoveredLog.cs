using RaftNode.Raft.Core;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Writing;

namespace RaftNode.Raft.Wal;

/// <summary>Contains the result of opening and recovering the WAL.</summary>
internal sealed class RecoveredLog : IDisposable
{
    private readonly DurableLog _log;
    private bool _hasWriter;

    internal RecoveredLog(DurableLog log) => _log = log;

    /// <summary>Gets the initial state for the Raft core.</summary>
    public required RecoveredState State { get; init; }

    /// <summary>Gets a description of the detected data loss for the operator, or null if no data was lost.</summary>
    public required string? Damage { get; init; }

    /// <summary>Gets the reader for persisted entries. The caller is responsible for disposing of it.</summary>
    public required LogReader Reader { get; init; }

    /// <summary>Gets the underlying log. It must not be used after the writer has started.</summary>
    internal DurableLog Log => _log;

    /// <summary>Starts the writer thread and transfers ownership of the files to it.</summary>
    /// <param name="durable">The callback that is invoked on the writer thread when writes become durable.</param>
    /// <param name="failed">The callback that is invoked once if the disk fails. Nothing is written after a failure.</param>
    public ConsensusLogWriter StartWriter(Action<WriteCompletion> durable, Action<DiskException> failed)
    {
        _hasWriter = true;
        return new ConsensusLogWriter(_log, durable, failed);
    }

    /// <summary>Closes all files, unless the writer has been started and owns them.</summary>
    public void Dispose()
    {
        if (!_hasWriter)
        {
            Reader.Dispose();
            _log.Dispose();
        }
    }
}

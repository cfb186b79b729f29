using RaftNode.Raft.Core;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Writing;

namespace RaftNode.Raft.Wal;

/// <summary>A log that was opened.</summary>
internal sealed class RecoveredLog : IDisposable
{
    private readonly DurableLog _log;
    private bool _hasWriter;

    internal RecoveredLog(DurableLog log) => _log = log;

    /// <summary>The state that the core begins with.</summary>
    public required RecoveredState State { get; init; }

    /// <summary>The loss of data on the disk, described for the operator; null when the disk kept all that was entrusted to it.</summary>
    public required string? Damage { get; init; }

    /// <summary>Reads entries that are on the disk. The caller disposes of it.</summary>
    public required LogReader Reader { get; init; }

    /// <summary>The log itself, until a writer has it.</summary>
    internal DurableLog Log => _log;

    /// <summary>Starts the writer thread, which owns the files from now on.</summary>
    /// <param name="durable">Called on that thread with the part of the log that is on the disk.</param>
    /// <param name="failed">Called on that thread, once, when the disk has failed. Nothing is written afterwards.</param>
    public ConsensusLogWriter StartWriter(Action<LogDurable> durable, Action<DiskException> failed)
    {
        _hasWriter = true;
        return new ConsensusLogWriter(_log, durable, failed);
    }

    /// <summary>Closes all files, unless there is a writer.</summary>
    public void Dispose()
    {
        if (!_hasWriter)
        {
            Reader.Dispose();
            _log.Dispose();
        }
    }
}

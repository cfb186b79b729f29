using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Snapshots;
using RaftNode.Raft.Host.Entries;

namespace RaftNode.Raft.Host;

/// <summary>
/// Represents the replicated state machine. Applying the same entries in the same order produces the same data on every node.
/// </summary>
internal interface IStateMachine
{
    /// <summary>
    /// Gets the lower bound for the clock, in Unix milliseconds. It is at least the timestamp of the last applied entry, so a new leader's
    /// clock never falls behind the log.
    /// </summary>
    long Time { get; }

    /// <summary>Gets the current time on this server, in Unix milliseconds. The value is never earlier than <see cref="Time"/>.</summary>
    long Now { get; }

    bool IsTakingSnapshot { get; }

    /// <summary>
    /// Gets a value indicating whether applying entries must pause, because the snapshot in progress would otherwise use too much memory.
    /// </summary>
    bool IsSnapshotOverloaded { get; }

    /// <summary>
    /// Copies the next part of a large string in an entry ahead of time, so that <see cref="Execute"/> doesn't block for long.
    /// </summary>
    /// <returns>True if more copying is needed before the entry can be applied.</returns>
    bool Prepare(ReadOnlyMemory<byte> payload);

    /// <summary>
    /// Applies a log entry. Pub/sub messages from the entry are sent to subscribers only if <paramref name="publish"/> is true.
    /// </summary>
    /// <exception cref="EntryException">The entry can't be applied, so the data has diverged from the rest of the Raft group.</exception>
    void Execute(ReadOnlyMemory<byte> payload, bool publish);

    /// <summary>Starts writing a snapshot of the current data. The callback runs on the event loop thread.</summary>
    void BeginSnapshot(ISnapshotTarget target, Action<SnapshotResult> done);

    /// <summary>Cancels the snapshot in progress, if any, and blocks until its result has been reported.</summary>
    void StopSnapshot();

    /// <summary>Clears the data and starts loading a snapshot. The returned object takes ownership of the stream.</summary>
    ISnapshotLoad BeginLoad(Stream snapshot);

    void Clear();
}

/// <summary>Represents an incremental snapshot load.</summary>
internal interface ISnapshotLoad : IDisposable
{
    /// <summary>Loads the next part of the snapshot.</summary>
    /// <returns>True if there is more to load, or false if loading is complete.</returns>
    /// <exception cref="RdbException">The snapshot is corrupt. The data is left empty.</exception>
    /// <exception cref="IOException">The snapshot can't be read. The data is left empty.</exception>
    bool Step();
}

using RaftNode.Persistence.Aof;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Data;

/// <summary>Persists the server's data to disk.</summary>
internal interface IStorage : IDisposable
{
    /// <summary>Gets the error that writes are rejected with because they can't be persisted, or null if persistence is working.</summary>
    string? WriteError { get; }

    SaveMetrics Saves { get; }

    /// <summary>Gets the status of the append-only file.</summary>
    AofStatus Log { get; }

    /// <summary>
    /// Writes pending changes to the append-only file. Call this method before sending replies that depend on the changes.
    /// </summary>
    /// <exception cref="AofException">The write failed, and the fsync policy doesn't tolerate failures.</exception>
    void BeforeReplies();

    /// <summary>
    /// Restarts the append-only file after the whole data set has been replaced, and schedules a snapshot if there are save rules. No
    /// snapshot may be in progress.
    /// </summary>
    void DataReplaced();

    /// <summary>
    /// Saves the data and shuts down the server after its replicas have caught up. A second call doesn't wait for the replicas.
    /// </summary>
    /// <returns><see langword="false"/> if the server keeps running because shutting down would lose data.</returns>
    bool TryShutDown();

    /// <summary>Flushes all pending data to disk and stops.</summary>
    /// <exception cref="AofException">The write or the fsync failed.</exception>
    void Stop();

    /// <summary>
    /// Makes a best-effort attempt to <see cref="Stop"/>. Used when the server is shutting down for another reason, such as an error.
    /// </summary>
    void TryStop();
}

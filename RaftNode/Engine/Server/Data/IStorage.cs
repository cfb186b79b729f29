using RaftNode.Persistence.Aof;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Data;

/// <summary>Keeps the data of the server in files of its own.</summary>
internal interface IStorage : IDisposable
{
    /// <summary>The reason why writes cannot be persisted and are refused, or null.</summary>
    string? WriteProblem { get; }

    SaveMetrics Saves { get; }

    /// <summary>The state of the append-only log.</summary>
    AofStatus Log { get; }

    /// <summary>Writes the changes before any reply reveals them.</summary>
    /// <exception cref="AofException">The write failed, and the policy allows no failure.</exception>
    void BeforeReplies();

    /// <summary>Writes the files anew, since all data has been replaced. No snapshot is being taken.</summary>
    void DataReplaced();

    /// <summary>Saves the data and ends the server, once its replicas have caught up. A second call does not wait for them.</summary>
    /// <returns>False when the server goes on, since data would be lost.</returns>
    bool TryEnd();

    /// <summary>Brings all to the disk and ends.</summary>
    /// <exception cref="AofException">The write or the sync failed.</exception>
    void Stop();

    /// <summary>Does what <see cref="Stop"/> does, where the server ends over something else.</summary>
    void TryStop();
}

using RaftNode.Network;
using RaftNode.Raft.Host;
using RaftNode.Server.Requests;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features;

/// <summary>Connects the Raft node to the server's event loop.</summary>
internal interface IRaftService : IDisposable
{
    /// <summary>
    /// The first poller token for Raft sockets. The range lies between the tokens of clients and the tokens of listeners.
    /// </summary>
    const int FirstToken = 1 << 28;

    /// <summary>Gets the gate that routes client requests in the Raft group, or null if Raft is disabled.</summary>
    IRaftGate? Gate { get; }

    RaftLifecycle Lifecycle { get; }

    bool IsReplica { get; }

    /// <summary>
    /// Gets how far the Raft log has been applied and committed. This determines which data can be sent outside the Raft group.
    /// </summary>
    LogProgress Progress { get; }

    /// <summary>Gets the node's Raft metrics, or null if Raft is disabled.</summary>
    RaftMetrics? Metrics { get; }

    /// <summary>Gets the disk error that prevents this node from participating in the Raft group, or null if there is none.</summary>
    string? DiskError { get; }

    /// <summary>
    /// Gets a value indicating whether keys can be evicted now. In a Raft group, only a leader that accepts writes evicts keys.
    /// </summary>
    bool CanEvict { get; }

    /// <summary>Gets the memory used by the Raft log, in bytes.</summary>
    long LogBytes { get; }

    /// <summary>Gets a value indicating whether the next event loop iteration should start without waiting.</summary>
    bool HasMore { get; }

    /// <summary>Gets the time until Raft needs the next event loop iteration, or null if there is no deadline.</summary>
    TimeSpan? NextDeadline { get; }

    /// <summary>Gets a value indicating whether the leadership transfer that precedes a shutdown has finished.</summary>
    bool CanShutDown { get; }

    /// <summary>
    /// Starts transferring leadership and clients to another node before a shutdown. <see cref="CanShutDown"/> indicates completion.
    /// Returns false if no transfer is needed.
    /// </summary>
    bool TryBeginShutdown();

    /// <summary>
    /// Handles a ready Raft socket, which is either a peer connection or a follower's forwarding connection to the leader.
    /// </summary>
    void Serve(int token, Readiness readiness);

    /// <summary>Performs the Raft work of an event loop iteration, after commands have run and before replies are sent.</summary>
    void EndIteration();

    /// <inheritdoc cref="RaftHost.FlushDeferred"/>
    bool FlushDeferred();
}

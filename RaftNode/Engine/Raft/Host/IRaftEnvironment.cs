using RaftNode.Raft.Core;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Raft.Host;

/// <summary>
/// Abstracts a Raft node's access to the disk, network, threads and randomness, so that simulation tests can replace them.
/// </summary>
internal interface IRaftEnvironment
{
    LogLimits LogLimits { get; }

    /// <summary>Gets the size limits for the Raft core. The timeouts come from <see cref="RaftHostSettings"/> instead.</summary>
    RaftSettings CoreLimits { get; }

    /// <summary>
    /// Creates and locks a node's Raft directory. The caller must dispose the result if it implements <see cref="IDisposable"/>.
    /// </summary>
    /// <exception cref="IOException">The directory can't be opened.</exception>
    IDisk OpenDisk(string directory);

    IRaftLogWriter BeginLog(RecoveredLog recovered);

    /// <summary>Creates the transport, which listens for other nodes and connects to them once the membership is known.</summary>
    /// <exception cref="IOException">The port is in use, or the address doesn't belong to this machine.</exception>
    IPeers OpenPeers(LogIdentity identity, NodeEndpoints endpoints, string secret, PeerInbox inbox);

    /// <summary>Wraps the state machine. Simulation tests use this hook to inject faults.</summary>
    IStateMachine Wrap(IStateMachine data);

    /// <summary>Returns a seed for a random number generator.</summary>
    int NextSeed();

    /// <summary>Wakes the event loop. This method can be called from any thread.</summary>
    void Wake();

    /// <summary>Runs blocking disk I/O on a background thread, and wakes the event loop when the work completes.</summary>
    void RunInBackground(Action action);
}

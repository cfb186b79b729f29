using RaftNode.Raft.Core;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Raft.Host;

/// <summary>A member's only way to disk, network, threads and chance. The simulation replaces it.</summary>
internal interface IGroupEnvironment
{
    LogLimits LogLimits { get; }

    /// <summary>The limits of the core; the times that it waits are a matter of <see cref="GroupSettings"/>.</summary>
    RaftSettings CoreLimits { get; }

    /// <summary>Creates and locks a member's folder. The caller disposes of the disk if it is disposable.</summary>
    /// <exception cref="IOException">The folder cannot be opened.</exception>
    IDisk OpenDisk(string folder);

    IGroupLog BeginLog(RecoveredLog recovered);

    /// <summary>Listens for other members, and connects to them once they are known.</summary>
    /// <exception cref="IOException">The port is taken, or the address is not this machine's.</exception>
    IPeers OpenPeers(LogIdentity identity, MemberEndpoints endpoints, string secret, PeerInbox inbox);

    /// <summary>Wraps the data. The simulation plants defects here.</summary>
    IGroupData Around(IGroupData data);

    /// <summary>Returns a random seed.</summary>
    int Draw();

    /// <summary>Wakes the event loop, from any thread.</summary>
    void Wake();

    /// <summary>Runs work that waits for the disk on another thread, then wakes the event loop.</summary>
    void RunInBackground(Action action);
}

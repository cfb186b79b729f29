using RaftNode.Persistence.ConsensusLog;
using RaftNode.Persistence.ConsensusLog.Disks;
using RaftNode.Raft;
using RaftNode.Transport;

namespace RaftNode.Consensus;

/// <summary>
/// The environment of a member: its disk, the network, other threads, and chance. A member has no other way out, so a simulation can replace all of
/// it, and a seed decides then what happens.
/// </summary>
internal interface IGroupEnvironment
{
    LogLimits LogLimits { get; }

    /// <summary>The limits of the core; the times that it waits are a matter of <see cref="GroupSettings"/>.</summary>
    RaftSettings CoreLimits { get; }

    /// <summary>Takes the folder of a member, which is made if it is not there; whoever is <see cref="IDisposable"/> is to be told the end of that.</summary>
    /// <exception cref="IOException">It cannot be.</exception>
    IDisk OpenDisk(string folder);

    /// <summary>Begins to write a log that was opened.</summary>
    IGroupLog BeginLog(RecoveredLog recovered);

    /// <summary>Listens for other members, and connects to them once it is told who they are.</summary>
    /// <param name="identity">The identity of this member.</param>
    /// <param name="endpoints">The endpoints at which it listens.</param>
    /// <param name="secret">The secret that members prove to know.</param>
    /// <param name="inbox">Is handed what comes.</param>
    /// <exception cref="IOException">Somebody else has the port, or the address is not this machine's.</exception>
    IPeers OpenPeers(LogIdentity identity, MemberEndpoints endpoints, string secret, PeerInbox inbox);

    /// <summary>The data as the member is to use it.</summary>
    IGroupData Around(IGroupData data);

    /// <summary>A number that nobody can foresee.</summary>
    int Draw();

    /// <summary>Makes the event loop look; any thread may call it.</summary>
    void Wake();

    /// <summary>Runs work that waits for the disk on another thread, then wakes the event loop.</summary>
    void RunInBackground(Action action);
}

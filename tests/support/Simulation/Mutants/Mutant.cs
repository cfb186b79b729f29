using RaftNode.Raft.Core;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Server.Features;
using Simulation.World;

namespace Simulation.Mutants;

/// <summary>
/// Represents a bug that is deliberately injected to verify that the simulation detects it. Mutants wrap a node's interfaces, such as its
/// disk, log and peer transport.
/// </summary>
internal class Mutant
{
    /// <summary>Gets a mutant that injects no bug.</summary>
    public static Mutant None { get; } = new();

    /// <summary>Gets the rules that the leader uses for commit and membership decisions.</summary>
    public virtual LeaderRules Rules => LeaderRules.Raft;

    public LeaseRules Leases { get; init; } = LeaseRules.Default;

    public ClientDefect ClientDefect { get; init; }

    /// <summary>Gets a value indicating whether the bug can only be detected in a run that uses near caches.</summary>
    public virtual bool NeedsCaches => Leases != LeaseRules.Default || ClientDefect != ClientDefect.None;

    /// <summary>Called after each event loop iteration so that the mutant can modify the server's state.</summary>
    public virtual void AfterIteration(ServerContext server)
    {
    }

    public virtual IDisk Wrap(IDisk disk) => disk;

    public virtual IRaftLogWriter Wrap(IRaftLogWriter log, SimulatedMachine machine) => log;

    public virtual IPeers Wrap(IPeers peers, PeerInbox inbox, SimulatedMachine machine) => peers;

    public virtual IStateMachine Wrap(IStateMachine data, SimulatedMachine machine) => data;
}

using RaftNode.Raft.Core;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Server.Features;
using Simulation.World;

namespace Simulation.Mutants;

/// <summary>A defect that the servers of a life have on purpose, to see that it is found. It stands at the doors of a member, which are the same for all.</summary>
internal class Mutant
{
    /// <summary>Nothing is wrong.</summary>
    public static Mutant None { get; } = new();

    /// <summary>The rules for the decisions of a leader.</summary>
    public virtual LeaderRules Rules => LeaderRules.Raft;

    public LeaseRules Leases { get; init; } = LeaseRules.Exact;

    public ClientDefect ClientDefect { get; init; }

    /// <summary>Whether it can only show in a life with near caches.</summary>
    public virtual bool NeedsCaches => Leases != LeaseRules.Exact || ClientDefect != ClientDefect.None;

    /// <summary>Meddles with a server after each of its rounds.</summary>
    public virtual void AfterRound(ServerContext server)
    {
    }

    public virtual IDisk Around(IDisk disk) => disk;

    public virtual IGroupLog Around(IGroupLog log, SimulatedMachine machine) => log;

    public virtual IPeers Around(IPeers peers, PeerInbox inbox, SimulatedMachine machine) => peers;

    public virtual IGroupData Around(IGroupData data, SimulatedMachine machine) => data;
}

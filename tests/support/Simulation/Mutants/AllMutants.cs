using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using Simulation.World;

namespace Simulation.Mutants;

/// <summary>Defines the deliberately injected bugs (mutants) that the simulation must detect.</summary>
internal static class AllMutants
{
    /// <summary>Gets the name and factory method of every mutant.</summary>
    public static IReadOnlyList<(string Name, Func<Mutant> Make)> List { get; } =
    [
        ("a vote is not persisted", () =>
            new LogMutant(write => write with { HardState = write.HardState is { } state ? state with { Vote = 0 } : null }, [])),
        ("a term is not persisted", () => new LogMutant(write => write with { HardState = null }, [])),
        ("what is not on the disk is acknowledged", () => new LogMutant(write => write, [FlushMode.Caller, FlushMode.Clients])),
        ("a leader puts off its own log, and counts it as written", () => new LogMutant(write => write, [FlushMode.Clients])),
        ("files are not synced", () => new DiskMutant()),
        ("reads are not confirmed by others", () => new PeersMutant(message => message, (message, inbox) => Confirm(message, inbox))),
        ("replies leave before a majority has the entries", () =>
            new PeersMutant(message => message, (message, inbox) => Acknowledge(message, inbox))),
        ("a follower acknowledges more than it was sent", () => new PeersMutant(AcknowledgeMore, (_, _) => { })),
        ("entries count as committed that the leader has only sent", () => new PeersMutant(CommitAll, (_, _) => { })),
        ("votes are granted to whoever asks", () => new PeersMutant(Grant, (_, _) => { })),
        ("data is not rebuilt after its end was cut off", () => new DataMutant(data => new MutantData(data) { SkipsClear = true })),
        ("the first entry after a snapshot is executed twice", () =>
            new DataMutant(data => new MutantData(data) { AppliesFirstTwice = true })),
        ("a follower reads before it has executed what it has acknowledged", () => new PeersMutant(ReadEarlier, (_, _) => { })),
        ("a snapshot lacks what was answered to clients that ask again", () =>
            new DataMutant(data => new MutantData(data) { LosesReplies = true })),
        ("entries of earlier terms are committed by counting", () => new RulesMutant(new CountingRules())),
        ("members change before the last change is decided", () => new RulesMutant(new EagerMembershipRules())),
        .. CacheMutants.List,
    ];

    /// <summary>Returns the factory method for the mutant with the specified name.</summary>
    /// <exception cref="ArgumentException">No mutant has that name.</exception>
    public static Func<Mutant> Find(string name) => List.FirstOrDefault(mutant => mutant.Name == name).Make
        ?? throw new ArgumentException(
            $"Unknown mutant '{name}'. Available mutants:\n{string.Join('\n', List.Select(mutant => mutant.Name))}", nameof(name));

    private static void Confirm(RaftMessage message, PeerInbox inbox)
    {
        if (message is HeartbeatRequest request)
        {
            inbox.OnMessage(new HeartbeatReply(request.To, request.From, request.Term, request.Round));
        }
    }

    private static void Acknowledge(RaftMessage message, PeerInbox inbox)
    {
        if (message is AppendRequest request)
        {
            inbox.OnMessage(new AppendReply(
                request.To, request.From, request.Term, IsAccepted: true, request.LastIndex, LogPosition.Origin, IsRepairing: false));
        }
    }

    private static RaftMessage AcknowledgeMore(RaftMessage message) =>
        message is AppendReply { IsAccepted: true } reply ? reply with { Index = reply.Index + 1 } : message;

    private static RaftMessage CommitAll(RaftMessage message) =>
        message is AppendRequest request ? request with { Commit = request.LastIndex } : message;

    private static RaftMessage ReadEarlier(RaftMessage message) => message is ReadIndexReply reply ? reply with { Index = 0 } : message;

    private static RaftMessage Grant(RaftMessage message) => message is VoteReply reply ? reply with { IsGranted = true } : message;

    private sealed class CountingRules : LeaderRules
    {
        public override bool CanCommit(long entryTerm, long term) => true;
    }

    private sealed class EagerMembershipRules : LeaderRules
    {
        public override MembershipError CheckChange(bool isEstablished, bool areMembersCommitted) => MembershipError.None;
    }

    private sealed class RulesMutant(LeaderRules rules) : Mutant
    {
        public override LeaderRules Rules => rules;
    }

    private sealed class LogMutant(Func<LogWrite, LogWrite> change, FlushMode[] eager) : Mutant
    {
        public override IRaftLogWriter Wrap(IRaftLogWriter log, SimulatedMachine machine) => new MutantLog(log, change, eager);
    }

    private sealed class DiskMutant : Mutant
    {
        public override IDisk Wrap(IDisk disk) => new NoSyncDisk(disk);
    }

    private sealed class PeersMutant(Func<RaftMessage, RaftMessage> change, Action<RaftMessage, PeerInbox> forgeReply) : Mutant
    {
        public override IPeers Wrap(IPeers peers, PeerInbox inbox, SimulatedMachine machine) =>
            new MutantPeers(peers, change, message => forgeReply(message, inbox));
    }

    private sealed class DataMutant(Func<IStateMachine, MutantData> change) : Mutant
    {
        public override IStateMachine Wrap(IStateMachine data, SimulatedMachine machine) => change(data);
    }
}

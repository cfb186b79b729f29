using System.Runtime.CompilerServices;
using System.Text;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using Simulation.Checkers;
using Simulation.World;

namespace RaftNode.Tests.Raft.Core.Simulation;

/// <summary>A Raft group in one process: members, disks, clocks and a network, all from one seed, so that a failure can be had again.</summary>
internal sealed class RaftGroup
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(10);

    private readonly SortedDictionary<ulong, SimulatedMember> _members = [];
    private long _proposed;

    public RaftGroup(int voters, int seed = 1, RaftSettings? settings = null)
    {
        Seed = seed;
        Random = new Random(seed);
        Settings = settings ?? TestMember.Impatient;
        Network = new SimulatedNetwork(Agenda, Random, message =>
        {
            if (_members.TryGetValue(message.To, out var receiver))
            {
                receiver.Receive(message);
            }
        });
        var founding = RecoveredState.Founding(MemberSet.Of(Enumerable.Range(1, voters).Select(id => Member((ulong)id, MemberRole.Voter))));
        foreach (var id in Enumerable.Range(1, voters))
        {
            Add((ulong)id, founding);
        }
    }

    public int Seed { get; }

    public Random Random { get; }

    public RaftSettings Settings { get; }

    public Agenda Agenda { get; } = new();

    public SimulatedNetwork Network { get; }

    public OneLeader Leaders { get; } = new();

    public LogMatching Logs { get; } = new();

    public EqualStates States { get; } = new();

    public IReadOnlyCollection<SimulatedMember> Members => _members.Values;

    public SimulatedMember this[ulong id] => _members[id];

    /// <summary>The leader of the latest term that is up, or null.</summary>
    public SimulatedMember? Leader => Members.Where(member => member.IsUp && member.Raft!.Role == RaftRole.Leader).MaxBy(member => member.Raft!.Term);

    public static Member Member(ulong id, MemberRole role = MemberRole.Learner) =>
        new(id, new HostAndPort($"node{id}", 7000), new HostAndPort($"node{id}", 6000), role);

    /// <summary>Starts another member, which knows nobody.</summary>
    public SimulatedMember Add(ulong id) => Add(id, RecoveredState.Empty);

    public void Run(double milliseconds)
    {
        var until = Agenda.Now + TimeSpan.FromMilliseconds(milliseconds);
        while (Agenda.Step(until))
        {
        }
    }

    /// <summary>Runs until it holds.</summary>
    /// <exception cref="ViolationException">It does not for too long.</exception>
    public void RunUntil(Func<bool> holds, double milliseconds = 5000, [CallerArgumentExpression(nameof(holds))] string what = "")
    {
        var until = Agenda.Now + TimeSpan.FromMilliseconds(milliseconds);
        while (!holds())
        {
            if (!Agenda.Step(until))
            {
                throw new ViolationException("I7", $"seed {Seed}: after {milliseconds} ms there is still not: {what}\n{this}");
            }
        }
    }

    /// <summary>Runs until there is a leader that has committed an entry of its term, and takes proposals.</summary>
    public SimulatedMember Elect(double milliseconds = 5000)
    {
        RunUntil(() => Leader?.Raft is { IsEstablishedLeader: true, TransferTarget: 0 }, milliseconds, "a leader");
        return Leader!;
    }

    /// <summary>A payload that no other one is equal to.</summary>
    public byte[] NextPayload(int length = 0) => Encoding.UTF8.GetBytes($"{_proposed++}".PadRight(length, '.'));

    /// <summary>Proposes on the leader and runs until it is committed there.</summary>
    public long Write(int length = 0)
    {
        var leader = Elect();
        var proposal = leader.Propose(NextPayload(length));
        Assert.True(proposal.IsAccepted, $"{proposal.Refusal}");
        RunUntil(() => leader.Raft?.Commit >= proposal.Position.Index, what: $"{proposal.Position} committed");
        return proposal.Position.Index;
    }

    /// <summary>Runs until all members that are up and belong to the group have applied all that is committed.</summary>
    public void Settle(double milliseconds = 10_000) => RunUntil(
        () => Leader?.Raft is { IsEstablishedLeader: true } leader && leader.Commit == leader.Last.Index
            && Members.Where(member => member.IsUp && leader.Members.Contains(member.Id)).All(member => member.State.Index == leader.Commit),
        milliseconds,
        "all members equally far");

    /// <summary>Cuts a member off from all others.</summary>
    public void Isolate(ulong id)
    {
        foreach (var other in _members.Keys.Where(other => other != id))
        {
            Network.Cut(id, other);
        }
    }

    /// <summary>Cuts the group in two.</summary>
    public void Split(params ulong[] side)
    {
        foreach (var id in side)
        {
            foreach (var other in _members.Keys.Except(side))
            {
                Network.Cut(id, other);
            }
        }
    }

    public override string ToString() => string.Join('\n', Members.Select(Describe));

    private static string Describe(SimulatedMember member) => member.Raft is { } raft
        ? $"{member.Id}: {raft.Role} of {raft.Leader} in {raft.Term}, log {raft.LogStart} to {raft.Last}, on disk {raft.PersistedIndex}, "
            + $"commit {raft.Commit}, applied {member.State.Index}, members {raft.Members}"
            + (member.IsPaused ? ", paused" : "") + (raft.IsLoading ? ", loading" : "") + (raft.IsRepairing ? ", repairing" : "")
        : $"{member.Id}: down";

    private SimulatedMember Add(ulong id, RecoveredState first)
    {
        var member = new SimulatedMember(id, this, first);
        foreach (var entry in first.Entries)
        {
            Logs.Appends(default, entry);
        }

        _members.Add(id, member);
        member.Start();
        Tick(member);
        return member;
    }

    private void Tick(SimulatedMember member)
    {
        member.Tick();
        Agenda.In(TickInterval, () => Tick(member));
    }
}

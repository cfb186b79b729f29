using System.Runtime.CompilerServices;
using System.Text;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using Simulation.Checkers;
using Simulation.World;

namespace RaftNode.Tests.Raft.Core.Simulation;

/// <summary>
/// Simulates a Raft group, including its nodes, disks, clocks and network. All randomness comes from one seed, so failures are
/// reproducible.
/// </summary>
internal sealed class RaftGroup
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(10);

    private readonly SortedDictionary<ulong, SimulatedRaftNode> _nodes = [];
    private long _proposed;

    public RaftGroup(int voters, int seed = 1, RaftSettings? settings = null)
    {
        Seed = seed;
        Random = new Random(seed);
        Settings = settings ?? TestNode.FastSettings;
        Network = new SimulatedNetwork(Agenda, Random, message =>
        {
            if (_nodes.TryGetValue(message.To, out var receiver))
            {
                receiver.Receive(message);
            }
        });
        var bootstrap = RecoveredState.Bootstrap(
            MemberSet.Create(Enumerable.Range(1, voters).Select(id => Member((ulong)id, MemberRole.Voter))));
        foreach (var id in Enumerable.Range(1, voters))
        {
            Add((ulong)id, bootstrap);
        }
    }

    public int Seed { get; }

    public Random Random { get; }

    public RaftSettings Settings { get; }

    public EventScheduler Agenda { get; } = new();

    public SimulatedNetwork Network { get; }

    public ElectionSafety Leaders { get; } = new();

    public LogMatching Logs { get; } = new();

    public StateChecker States { get; } = new();

    public IReadOnlyCollection<SimulatedRaftNode> Nodes => _nodes.Values;

    public SimulatedRaftNode this[ulong id] => _nodes[id];

    /// <summary>Gets the running leader with the highest term, or null if there is none.</summary>
    public SimulatedRaftNode? Leader => Nodes.Where(node => node.IsUp && node.Raft!.Role == RaftRole.Leader).MaxBy(node => node.Raft!.Term);

    public static Member Member(ulong id, MemberRole role = MemberRole.Learner) =>
        new(id, new HostAndPort($"node{id}", 7000), new HostAndPort($"node{id}", 6000), role);

    /// <summary>Starts a new node with an empty log and no membership.</summary>
    public SimulatedRaftNode Add(ulong id) => Add(id, RecoveredState.Empty);

    public void Run(double milliseconds)
    {
        var until = Agenda.Now + TimeSpan.FromMilliseconds(milliseconds);
        while (Agenda.Step(until))
        {
        }
    }

    /// <summary>Runs the simulation until the condition is true.</summary>
    /// <exception cref="ViolationException">The condition is still false after the timeout.</exception>
    public void RunUntil(
        Func<bool> condition, double milliseconds = 5000, [CallerArgumentExpression(nameof(condition))] string description = "")
    {
        var until = Agenda.Now + TimeSpan.FromMilliseconds(milliseconds);
        while (!condition())
        {
            if (!Agenda.Step(until))
            {
                throw new ViolationException("I7", $"seed {Seed}: timed out after {milliseconds} ms waiting for: {description}\n{this}");
            }
        }
    }

    /// <summary>Runs the simulation until a leader has committed an entry in its term and accepts proposals.</summary>
    public SimulatedRaftNode Elect(double milliseconds = 5000)
    {
        RunUntil(() => Leader?.Raft is { IsEstablishedLeader: true, TransferTarget: 0 }, milliseconds, "a leader");
        return Leader!;
    }

    /// <summary>Returns a unique payload.</summary>
    public byte[] NextPayload(int length = 0) => Encoding.UTF8.GetBytes($"{_proposed++}".PadRight(length, '.'));

    /// <summary>Proposes an entry on the leader and runs the simulation until the leader has committed it.</summary>
    public long Write(int length = 0)
    {
        var leader = Elect();
        var proposal = leader.Propose(NextPayload(length));
        Assert.True(proposal.IsAccepted, $"{proposal.Error}");
        RunUntil(() => leader.Raft?.Commit >= proposal.Position.Index, description: $"{proposal.Position} committed");
        return proposal.Position.Index;
    }

    /// <summary>Runs the simulation until every running node in the group has applied all of the leader's entries.</summary>
    public void Settle(double milliseconds = 10_000) => RunUntil(
        () => Leader?.Raft is { IsEstablishedLeader: true } leader && leader.Commit == leader.Last.Index
            && Nodes.Where(node => node.IsUp && leader.Members.Contains(node.Id)).All(node => node.State.Index == leader.Commit),
        milliseconds,
        "all nodes to catch up");

    /// <summary>Disconnects a node from all other nodes.</summary>
    public void Isolate(ulong id)
    {
        foreach (var other in _nodes.Keys.Where(other => other != id))
        {
            Network.Cut(id, other);
        }
    }

    /// <summary>Partitions the network between the given nodes and the rest of the group.</summary>
    public void Split(params ulong[] side)
    {
        foreach (var id in side)
        {
            foreach (var other in _nodes.Keys.Except(side))
            {
                Network.Cut(id, other);
            }
        }
    }

    public override string ToString() => string.Join('\n', Nodes.Select(Describe));

    private static string Describe(SimulatedRaftNode node) => node.Raft is { } raft
        ? $"{node.Id}: {raft.Role} of {raft.Leader} in {raft.Term}, log {raft.LogStart} to {raft.Last}, on disk {raft.PersistedIndex}, "
            + $"commit {raft.Commit}, applied {node.State.Index}, members {raft.Members}"
            + (node.IsPaused ? ", paused" : "") + (raft.IsLoading ? ", loading" : "") + (raft.IsRepairing ? ", repairing" : "")
        : $"{node.Id}: down";

    private SimulatedRaftNode Add(ulong id, RecoveredState first)
    {
        var node = new SimulatedRaftNode(id, this, first);
        foreach (var entry in first.Entries)
        {
            Logs.OnAppend(default, entry);
        }

        _nodes.Add(id, node);
        node.Start();
        Tick(node);
        return node;
    }

    private void Tick(SimulatedRaftNode node)
    {
        node.Tick();
        Agenda.Schedule(TickInterval, () => Tick(node));
    }
}

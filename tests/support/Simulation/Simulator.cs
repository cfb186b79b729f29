using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using Simulation.Checkers;
using Simulation.Clients;
using Simulation.Nodes;
using Simulation.World;

namespace Simulation;

/// <summary>
/// Simulates a Raft group of complete servers in one process. Machines, disks, clocks, the network and clients are all driven by one random
/// seed.
/// </summary>
internal sealed class Simulator
{
    private const int NodeCount = 6;

    /// <summary>
    /// The maximum simulated time to wait for the group to make progress when no faults are active (liveness, invariant I7).
    /// </summary>
    public static readonly TimeSpan ProgressTimeout = TimeSpan.FromSeconds(10);

    private readonly SimulationSettings _settings;

    public Simulator(SimulationSettings settings)
    {
        _settings = settings;
        Random = new Random(settings.Seed);
        Network = new SimulatedNetwork(Scheduler, Random, message => Nodes.FirstOrDefault(node => node.Id == message.To)?.Receive(message));
        Clients = new ClientGroup(this);
        MachineContext = new MachineContext(
            message =>
            {
                Network.Send(message);
                if (Network.IsCut(message.From, message.To) && Random.Next(10) == 0)
                {
                    Nodes.First(node => node.Id == message.From).OnPeerUnreachable(message.To);
                }

                // Occasionally report a live node as dead, as when a middlebox refuses the connection on its behalf.
                if (Random.Next(Nodes.Exists(node => node.Id == message.To && node.IsUp) ? 1000 : 10) == 0)
                {
                    Nodes.First(node => node.Id == message.From).OnPeerDown(message.To);
                }
            },
            (machine, endpoint) => Clients.Forwarding.Connect(Nodes.First(node => node.Has(machine)), machine, GetNode($"{endpoint}")),
            machine => Nodes.ForEach(node => node.Wake(machine)),
            Logs.OnAppend,
            settings.Mutant,
            settings.Tuning ?? Tuning.CreateRandom(Random, settings.HasCaches));
        Nodes.AddRange(Enumerable.Range(1, NodeCount).Select(number => new SimulatedNode(this, number)));
    }

    public Random Random { get; }

    public EventScheduler Scheduler { get; } = new();

    public SimulatedNetwork Network { get; }

    public MachineContext MachineContext { get; }

    /// <summary>Gets the minimum election timeout. Every node notices an outage that lasts more than twice this long.</summary>
    public TimeSpan ElectionTime => TimeSpan.FromMilliseconds(MachineContext.Tuning.ElectionMilliseconds);

    public ElectionSafety Leaders { get; } = new();

    public LogMatching Logs { get; } = new();

    public StateChecker States { get; } = new();

    public History History { get; } = new();

    public ClientGroup Clients { get; }

    /// <summary>Gets all simulated nodes, including spare ones that aren't part of the Raft group.</summary>
    public List<SimulatedNode> Nodes { get; } = [];

    /// <summary>Gets the leader that is currently serving clients, or <see langword="null"/> if there is none.</summary>
    public SimulatedNode? Leader => FindLeader(Nodes);

    /// <summary>Gets the group's membership as seen by the most recent leader.</summary>
    public MemberSet Members => Nodes.Select(node => node.Core).OfType<RaftCore>()
        .MaxBy(core => (core.Role == RaftRole.Leader, core.Term, core.Commit))?.Members ?? MemberSet.Empty;

    /// <summary>Gets a value indicating whether every running node in the group has applied the leader's entire log.</summary>
    public bool AreAllCaughtUp => Leader?.Core is { } leader && leader.Commit == leader.Last.Index && Nodes
        .Where(node => node.Core is { } core && Members.Contains(core.Id))
        .All(node => node.Group!.Node?.Execution is { Position.Index: var executed, IsLoading: false } && executed == leader.Commit);

    /// <summary>Picks a random node that a client can reach, preferring the leader.</summary>
    public SimulatedNode PickNode(Func<SimulatedNode, bool> isReachable)
    {
        var reached = Nodes.Where(isReachable).DefaultIfEmpty(Nodes[^1]).ToArray();
        return Random.Next(3) > 0 && FindLeader(reached) is { } leader ? leader : reached[Random.Next(reached.Length)];
    }

    public SimulatedNode GetNode(string address) => Nodes.First(node => node.ClientAddress == address);

    public TimeSpan ClientDelay() => TimeSpan.FromMicroseconds(Random.Next(50, 2000));

    public TimeSpan ThinkTime() => TimeSpan.FromMilliseconds(Random.Next(1, 60));

    public void Trace(string description) => _settings.Trace?.WriteLine($"{Scheduler.Now.TotalMilliseconds,10:F3} {description}");

    public ILogger CreateLogger(SimulatedNode node) => _settings.Trace is null ? NullLogger.Instance : new TraceLogger(this, node);

    /// <summary>
    /// Bootstraps a Raft group from the first <paramref name="nodeCount"/> nodes and runs the simulation until a leader is elected.
    /// </summary>
    public void Bootstrap(int nodeCount)
    {
        var nodes = Nodes.Take(nodeCount).ToArray();
        var members = nodes.SelectMany(node => (string[])[$"{node.Number}", $"{node.Name}:7000", node.ClientAddress]).ToArray();
        foreach (var node in nodes)
        {
            node.Start();
            node.SetId((ulong)node.Number);
            string[] request = ["RAFT.CLUSTER", "CREATE", "0123456789abcdef0123456789abcdef", $"{node.Number}", .. members];
            Clients.Send(node, Operation.Request(request), replies: 1, reply => Trace($"{node.Name} bootstrapped: {reply}"));
        }

        RunUntil(() => Leader is not null, "the first leader");
    }

    public void Run(TimeSpan time)
    {
        var until = Scheduler.Now + time;
        while (Scheduler.Step(until))
        {
        }
    }

    /// <summary>Runs the simulation until a condition is true.</summary>
    /// <exception cref="ViolationException">The condition is still false when the timeout expires.</exception>
    public void RunUntil(Func<bool> condition, string description)
    {
        var until = Scheduler.Now + ProgressTimeout;
        while (!condition())
        {
            ViolationException.Require(
                Scheduler.Step(until), "I7", $"timed out after {ProgressTimeout.TotalSeconds} s waiting for {description}");
        }
    }

    private static SimulatedNode? FindLeader(IEnumerable<SimulatedNode> nodes) =>
        nodes.Where(node => node.IsLeader).MaxBy(node => node.Core!.Term);

    public override string ToString() => string.Join('\n', Nodes.Where(node => node.Id != 0 || node.IsUp));
}

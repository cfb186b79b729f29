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
internal sealed class Life
{
    private const int Places = 6;

    /// <summary>
    /// The maximum simulated time to wait for the group to make progress when no faults are active (liveness, invariant I7).
    /// </summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly LifeSettings _settings;

    public Life(LifeSettings settings)
    {
        _settings = settings;
        Random = new Random(settings.Seed);
        Network = new SimulatedNetwork(Agenda, Random, message => Nodes.FirstOrDefault(node => node.Id == message.To)?.Receive(message));
        Clients = new ClientGroup(this);
        Machinery = new Machinery(
            message =>
            {
                Network.Send(message);
                if (Network.IsCut(message.From, message.To) && Random.Next(10) == 0)
                {
                    Nodes.First(node => node.Id == message.From).Unreachable(message.To);
                }

                // Occasionally report a live node as dead, as when a middlebox refuses the connection on its behalf.
                if (Random.Next(Nodes.Exists(node => node.Id == message.To && node.IsUp) ? 1000 : 10) == 0)
                {
                    Nodes.First(node => node.Id == message.From).Gone(message.To);
                }
            },
            (machine, endpoint) => Clients.Forwarding.Connect(Nodes.First(node => node.Has(machine)), machine, NodeOf($"{endpoint}")),
            machine => Nodes.ForEach(node => node.Wake(machine)),
            Logs.Appends,
            settings.Mutant,
            settings.Tuning ?? Tuning.Draw(Random, settings.HasCaches));
        Nodes.AddRange(Enumerable.Range(1, Places).Select(number => new SimulatedNode(this, number)));
    }

    public Random Random { get; }

    public Agenda Agenda { get; } = new();

    public SimulatedNetwork Network { get; }

    public Machinery Machinery { get; }

    /// <summary>Gets the minimum election timeout. Every node notices an outage that lasts more than twice this long.</summary>
    public TimeSpan ElectionTime => TimeSpan.FromMilliseconds(Machinery.Tuning.ElectionMilliseconds);

    public OneLeader Leaders { get; } = new();

    public LogMatching Logs { get; } = new();

    public EqualStates States { get; } = new();

    public History History { get; } = new();

    public ClientGroup Clients { get; }

    /// <summary>Gets all simulated nodes, including spare ones that aren't part of the Raft group.</summary>
    public List<SimulatedNode> Nodes { get; } = [];

    /// <summary>Gets the leader that is currently serving clients, or <see langword="null"/> if there is none.</summary>
    public SimulatedNode? Leader => LeaderAmong(Nodes);

    /// <summary>Gets the group's membership as seen by the most recent leader.</summary>
    public MemberSet Members => Nodes.Select(node => node.Core).OfType<RaftMember>().MaxBy(core => (core.Role == RaftRole.Leader, core.Term, core.Commit))?.Members ?? MemberSet.Empty;

    /// <summary>Gets a value indicating whether every running node in the group has applied the leader's entire log.</summary>
    public bool AreEquallyFar => Leader?.Core is { } leader && leader.Commit == leader.Last.Index && Nodes
        .Where(node => node.Core is { } core && Members.Contains(core.Id))
        .All(node => node.Group!.Node?.Execution is { Position.Index: var executed, IsLoading: false } && executed == leader.Commit);

    /// <summary>Picks a random node that a client can reach, preferring the leader.</summary>
    public SimulatedNode SomeNode(Func<SimulatedNode, bool> isReached)
    {
        var reached = Nodes.Where(isReached).DefaultIfEmpty(Nodes[^1]).ToArray();
        return Random.Next(3) > 0 && LeaderAmong(reached) is { } leader ? leader : reached[Random.Next(reached.Length)];
    }

    public SimulatedNode NodeOf(string address) => Nodes.First(node => node.ClientAddress == address);

    public TimeSpan ClientDelay() => TimeSpan.FromMicroseconds(Random.Next(50, 2000));

    public TimeSpan ThinkTime() => TimeSpan.FromMilliseconds(Random.Next(1, 60));

    public void Trace(string what) => _settings.Trace?.WriteLine($"{Agenda.Now.TotalMilliseconds,10:F3} {what}");

    public ILogger LoggerOf(SimulatedNode node) => _settings.Trace is null ? NullLogger.Instance : new TraceLogger(this, node);

    /// <summary>
    /// Bootstraps a Raft group from the first <paramref name="founders"/> nodes and runs the simulation until a leader is elected.
    /// </summary>
    public void Found(int founders)
    {
        var nodes = Nodes.Take(founders).ToArray();
        var members = nodes.SelectMany(node => (string[])[$"{node.Number}", $"{node.Name}:7000", node.ClientAddress]).ToArray();
        foreach (var node in nodes)
        {
            node.Start();
            node.IsFounded((ulong)node.Number);
            string[] request = ["RAFT.CLUSTER", "CREATE", "0123456789abcdef0123456789abcdef", $"{node.Number}", .. members];
            Clients.Ask(node, Operation.Request(request), replies: 1, reply => Trace($"{node.Name} bootstrapped: {reply}"));
        }

        RunUntil(() => Leader is not null, "the first leader");
    }

    public void Run(TimeSpan time)
    {
        var until = Agenda.Now + time;
        while (Agenda.Step(until))
        {
        }
    }

    /// <summary>Runs the simulation until a condition is true.</summary>
    /// <exception cref="ViolationException">The condition is still false when the timeout expires.</exception>
    public void RunUntil(Func<bool> holds, string what)
    {
        var until = Agenda.Now + Patience;
        while (!holds())
        {
            ViolationException.Require(Agenda.Step(until), "I7", $"timed out after {Patience.TotalSeconds} s waiting for {what}");
        }
    }

    private static SimulatedNode? LeaderAmong(IEnumerable<SimulatedNode> nodes) => nodes.Where(node => node.IsLeader).MaxBy(node => node.Core!.Term);

    public override string ToString() => string.Join('\n', Nodes.Where(node => node.Id != 0 || node.IsUp));
}

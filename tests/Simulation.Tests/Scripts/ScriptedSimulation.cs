using Simulation.Clients;
using Simulation.Nodes;

namespace Simulation.Tests.Scripts;

/// <summary>A simulated Raft group that is driven step by step by a test, without random fault injection.</summary>
internal sealed class ScriptedSimulation : IDisposable
{
    private readonly StringWriter _trace = new();

    public ScriptedSimulation(int nodeCount, Tuning? tuning = null)
    {
        Simulator = new Simulator(new SimulationSettings(Seed: 1) { Tuning = tuning ?? new Tuning(), Trace = _trace });
        Simulator.Bootstrap(nodeCount);
    }

    public Simulator Simulator { get; }

    public SimulatedNode Leader => Simulator.Leader!;

    /// <summary>Gets the simulation trace, including the servers' log messages.</summary>
    public string Trace => _trace.ToString();

    public IEnumerable<SimulatedNode> Followers => Simulator.Nodes.Where(node => node.Id != 0 && node != Simulator.Leader);

    /// <summary>Sends a command to a server and runs the simulation until the reply arrives.</summary>
    public string Execute(SimulatedNode node, params string[] words)
    {
        string? result = null;
        Send(node, words, reply => result = reply);
        Simulator.RunUntil(() => result is not null, $"a reply to {string.Join(' ', words)}");
        return result!;
    }

    /// <summary>Sends a command to a server without waiting for the reply.</summary>
    public void Send(SimulatedNode node, string[] words, Action<string> onReply) =>
        Simulator.Clients.Send(
            node, Operation.Request(words), replies: 1, reply => onReply(reply is { } value ? Operation.FormatReply(value) : "nothing"));

    /// <summary>
    /// Opens a connection to a server and returns a function that sends a command on that connection and waits for the reply.
    /// </summary>
    public Func<string[], string> Connect(SimulatedNode node)
    {
        string? result = null;
        var connection = new Connection(
            Simulator, node, "script:1", reply => result = Operation.FormatReply(reply), _ => result = "nothing");
        return words =>
        {
            result = null;
            connection.Send(Operation.Request(words));
            Simulator.RunUntil(() => result is not null, $"a reply to {string.Join(' ', words)}");
            return result!;
        };
    }

    /// <summary>Partitions a node from the other nodes. Clients can still reach it.</summary>
    public void Isolate(SimulatedNode node)
    {
        foreach (var other in Simulator.Nodes.Where(other => other != node && other.Id != 0))
        {
            Simulator.Network.Cut(node.Id, other.Id);
        }
    }

    public void Run(double milliseconds) => Simulator.Run(TimeSpan.FromMilliseconds(milliseconds));

    /// <summary>
    /// Runs the simulation until all nodes have applied the leader's entire log. The simulation also verifies that their data is identical.
    /// </summary>
    public void WaitForCatchUp() => Simulator.RunUntil(() => Simulator.AreAllCaughtUp, "all nodes to catch up");

    public void Dispose() => Simulator.Nodes.ForEach(node => node.Crash(losesPower: false));
}

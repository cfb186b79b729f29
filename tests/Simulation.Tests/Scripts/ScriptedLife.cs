using Simulation.Clients;
using Simulation.Nodes;

namespace Simulation.Tests.Scripts;

/// <summary>A simulated Raft group that is driven step by step by a test, without random fault injection.</summary>
internal sealed class ScriptedLife : IDisposable
{
    private readonly StringWriter _story = new();

    public ScriptedLife(int founders, Tuning? tuning = null)
    {
        Life = new Life(new LifeSettings(Seed: 1) { Tuning = tuning ?? new Tuning(), Trace = _story });
        Life.Found(founders);
    }

    public Life Life { get; }

    public SimulatedNode Leader => Life.Leader!;

    /// <summary>Gets the simulation trace, including the servers' log messages.</summary>
    public string Story => _story.ToString();

    public IEnumerable<SimulatedNode> Followers => Life.Nodes.Where(node => node.Id != 0 && node != Life.Leader);

    /// <summary>Sends a command to a server and runs the simulation until the reply arrives.</summary>
    public string Ask(SimulatedNode node, params string[] words)
    {
        string? answer = null;
        Begin(node, words, reply => answer = reply);
        Life.RunUntil(() => answer is not null, $"a reply to {string.Join(' ', words)}");
        return answer!;
    }

    /// <summary>Sends a command to a server without waiting for the reply.</summary>
    public void Begin(SimulatedNode node, string[] words, Action<string> answered) =>
        Life.Clients.Ask(node, Operation.Request(words), replies: 1, reply => answered(reply is { } value ? Operation.TextOf(value) : "nothing"));

    /// <summary>
    /// Opens a connection to a server and returns a function that sends a command on that connection and waits for the reply.
    /// </summary>
    public Func<string[], string> Connect(SimulatedNode node)
    {
        string? answer = null;
        var connection = new Connection(Life, node, "script:1", reply => answer = Operation.TextOf(reply), _ => answer = "nothing");
        return words =>
        {
            answer = null;
            connection.Send(Operation.Request(words));
            Life.RunUntil(() => answer is not null, $"a reply to {string.Join(' ', words)}");
            return answer!;
        };
    }

    /// <summary>Partitions a node from the other nodes. Clients can still reach it.</summary>
    public void CutOff(SimulatedNode node)
    {
        foreach (var other in Life.Nodes.Where(other => other != node && other.Id != 0))
        {
            Life.Network.Cut(node.Id, other.Id);
        }
    }

    public void Run(double milliseconds) => Life.Run(TimeSpan.FromMilliseconds(milliseconds));

    /// <summary>
    /// Runs the simulation until all nodes have applied the leader's entire log. The simulation also verifies that their data is identical.
    /// </summary>
    public void Settle() => Life.RunUntil(() => Life.AreEquallyFar, "all nodes to catch up");

    public void Dispose() => Life.Nodes.ForEach(node => node.Crash(losesPower: false));
}

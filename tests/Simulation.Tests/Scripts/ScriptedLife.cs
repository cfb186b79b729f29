using Simulation.Clients;
using Simulation.Nodes;

namespace Simulation.Tests.Scripts;

/// <summary>A group to which only happens what a test has happen.</summary>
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

    /// <summary>The lines that tell what has happened, those of the servers' logs among them.</summary>
    public string Story => _story.ToString();

    public IEnumerable<SimulatedNode> Followers => Life.Nodes.Where(node => node.Id != 0 && node != Life.Leader);

    /// <summary>Asks a server, and runs until it has answered.</summary>
    public string Ask(SimulatedNode node, params string[] words)
    {
        string? answer = null;
        Begin(node, words, reply => answer = reply);
        Life.RunUntil(() => answer is not null, $"an answer to {string.Join(' ', words)}");
        return answer!;
    }

    /// <summary>Asks a server, and does not wait.</summary>
    public void Begin(SimulatedNode node, string[] words, Action<string> answered) =>
        Life.Clients.Ask(node, Operation.Request(words), replies: 1, reply => answered(reply is { } value ? Operation.TextOf(value) : "nothing"));

    /// <summary>Connects with a server, and asks it for one thing after the other.</summary>
    public Func<string[], string> Connect(SimulatedNode node)
    {
        string? answer = null;
        var connection = new Connection(Life, node, "script:1", reply => answer = Operation.TextOf(reply), _ => answer = "nothing");
        return words =>
        {
            answer = null;
            connection.Send(Operation.Request(words));
            Life.RunUntil(() => answer is not null, $"an answer to {string.Join(' ', words)}");
            return answer!;
        };
    }

    /// <summary>Cuts a member off from the others. Clients still reach it.</summary>
    public void CutOff(SimulatedNode node)
    {
        foreach (var other in Life.Nodes.Where(other => other != node && other.Id != 0))
        {
            Life.Network.Cut(node.Id, other.Id);
        }
    }

    public void Run(double milliseconds) => Life.Run(TimeSpan.FromMilliseconds(milliseconds));

    /// <summary>Runs until all have executed the same, which has to make the same data of all.</summary>
    public void Settle() => Life.RunUntil(() => Life.AreEquallyFar, "all members equally far");

    public void Dispose() => Life.Nodes.ForEach(node => node.Crash(losesPower: false));
}

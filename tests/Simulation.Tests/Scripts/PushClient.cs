using RedisLib.Resp;
using Simulation.Clients;
using Simulation.Nodes;

namespace Simulation.Tests.Scripts;

/// <summary>A RESP3 test client that queues replies and push messages in arrival order.</summary>
internal sealed class PushClient
{
    private readonly Simulator _simulator;
    private readonly Connection _connection;

    public PushClient(ScriptedSimulation script, SimulatedNode node, params string[] setup)
    {
        _simulator = script.Simulator;
        _connection = new Connection(_simulator, node, "script:2", value => Unread.Enqueue(Format(value)), _ => Unread.Enqueue("closed"));
        foreach (var line in setup.Prepend("HELLO 3"))
        {
            Assert.DoesNotMatch("^-", Execute(line));
        }
    }

    public Queue<string> Unread { get; } = new();

    public void Send(string line) => _connection.Send(Operation.Request(line.Split(' ')));

    public string Execute(string line)
    {
        Send(line);
        return Next();
    }

    public string Next()
    {
        _simulator.RunUntil(() => Unread.Count > 0, "a reply or a push");
        return Unread.Dequeue();
    }

    private static string Format(RespValue value) =>
        value.Type is RespType.Push or RespType.Map ? string.Join(' ', value.AsArray().Select(Format)) : Operation.FormatReply(value);
}

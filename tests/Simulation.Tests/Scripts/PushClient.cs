using RedisLib.Resp;
using Simulation.Clients;
using Simulation.Nodes;

namespace Simulation.Tests.Scripts;

/// <summary>A RESP3 test client that queues replies and push messages in arrival order.</summary>
internal sealed class PushClient
{
    private readonly Life _life;
    private readonly Connection _connection;

    public PushClient(ScriptedLife script, SimulatedNode node, params string[] setup)
    {
        _life = script.Life;
        _connection = new Connection(_life, node, "script:2", value => Unread.Enqueue(TextOf(value)), _ => Unread.Enqueue("closed"));
        foreach (var line in setup.Prepend("HELLO 3"))
        {
            Assert.DoesNotMatch("^-", Ask(line));
        }
    }

    public Queue<string> Unread { get; } = new();

    public void Send(string line) => _connection.Send(Operation.Request(line.Split(' ')));

    public string Ask(string line)
    {
        Send(line);
        return Next();
    }

    public string Next()
    {
        _life.RunUntil(() => Unread.Count > 0, "a reply or a push");
        return Unread.Dequeue();
    }

    private static string TextOf(RespValue value) =>
        value.Type is RespType.Push or RespType.Map ? string.Join(' ', value.AsArray().Select(TextOf)) : Operation.TextOf(value);
}

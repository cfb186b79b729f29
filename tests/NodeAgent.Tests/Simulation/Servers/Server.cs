using System.Globalization;
using System.Text;
using NodeAgent.Core;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runtime;
using RedisLib.Resp;

namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Models one run of a server's process. A command that the model doesn't know fails the simulation.</summary>
internal abstract class Server
{
    protected static readonly RespValue Ok = RespValue.SimpleString("OK");

    private readonly Action<ServerExit> _exited;
    private readonly List<string[]> _lines;

    protected Server(SimulatedNode node, IEnumerable<string> configuration, Action<ServerExit> exited)
    {
        (Node, _exited, Process, RunId) = (node, exited, new(node.World.Scheduler, $"{node.Name} server"), node.World.Scheduler.CreateId());
        _lines = [.. configuration.Select(Split)];
        foreach (var line in _lines)
        {
            if (line is ["user", var name, .. var rules])
            {
                Users.Set(name, rules);
            }
            else
            {
                Settings[line[0]] = string.Join(' ', line[1..]);
            }
        }
    }

    public SimulatedNode Node { get; }

    public Process Process { get; }

    public string RunId { get; }

    public AccessList Users { get; } = new();

    protected Dictionary<string, string> Settings { get; } = new(StringComparer.OrdinalIgnoreCase);

    protected IEnumerable<string[]> Lines => _lines;

    protected World World => Node.World;

    protected Scheduler Scheduler => Node.World.Scheduler;

    protected long Now => Scheduler.Now;

    public abstract void Start();

    /// <summary>Runs a command from an agent. The name of the command is in uppercase.</summary>
    public abstract RespValue Execute(string[] command);

    /// <summary>Handles SIGTERM.</summary>
    public virtual void Terminate() => Exit(0, "ready to exit");

    /// <summary>Acts as a client that sends a write to each shard that the server serves.</summary>
    public virtual void AcceptWrites()
    {
    }

    public virtual void Exit(int code, string output)
    {
        if (Process.IsAlive)
        {
            Scheduler.Log(Process.Name, $"exits with {code}: {output}");
            Process.End();
            Node.Sockets.Where(socket => socket.Process == Process).ToList().ForEach(socket => socket.Close());
            _exited(new(code, output));
        }
    }

    public string Get(string setting, string defaultValue = "") => Settings.GetValueOrDefault(setting, defaultValue);

    public int Get(string setting, int defaultValue) => Settings.TryGetValue(setting, out var text) ? (int)Parse(text) : defaultValue;

    public RespValue Reject(string[] command)
    {
        Scheduler.Fail($"{Process.Name} received a command that isn't modeled: {string.Join(' ', command)}");
        return RespValue.Error("ERR unknown command");
    }

    protected static long Parse(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    protected static RespValue ToArray(params IEnumerable<string> items) => ToArray(items.Select(RespValue.BulkString));

    protected static RespValue ToArray(IEnumerable<RespValue> items) => RespValue.Aggregate(RespType.Array, [.. items]);

    protected RespValue ExecuteAcl(string[] command)
    {
        switch (command)
        {
            case [_, "SETUSER", var name, .. var rules]:
                Users.Set(name, rules);
                return Ok;
            case [_, "DELUSER", var name]:
                return RespValue.Integer(Users.Delete(name) ? 1 : 0);
            default:
                return Reject(command);
        }
    }

    private static string[] Split(string line) => !line.Contains('"') ? line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        : InlineWords.TrySplit(Encoding.UTF8.GetBytes(line), out var words) ? [.. words.Select(Encoding.UTF8.GetString)]
        : throw new SimulationException($"A configuration line has unbalanced quotes: {line}");
}

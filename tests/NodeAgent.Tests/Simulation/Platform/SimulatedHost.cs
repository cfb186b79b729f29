using System.Text;
using NodeAgent.Core;
using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Runtime;
using NodeAgent.Tests.Simulation.Servers;
using NodeAgent.Topologies;
using RedisLib;
using RedisLib.Resp;

namespace NodeAgent.Tests.Simulation.Platform;

/// <summary>Runs the real agent for one run of a container, and performs its effects on the models.</summary>
internal sealed class SimulatedHost : INodeHost
{
    /// <summary>The time for which an agent can be frozen before its container is ended.</summary>
    private const int WatchdogTimeout = 30_000;

    private readonly SimulatedNode _node;
    private readonly AgentSettings _settings;
    private readonly Agent _agent;
    private readonly Dictionary<string, AgentLink> _links = [];
    private long _lastReport;
    private long _lastCommand;
    private int _restartDelay = 1000;

    public SimulatedHost(SimulatedNode node)
    {
        _node = node;
        _settings = World.CreateSettings(node.Kind);
        Process = new(Scheduler, node.Name);
        (Password, Files, _lastReport) = (World.Password, new SimulatedFiles(node, this), Scheduler.Now);
        _agent = new(this, _settings, Roles.Create);
        Process.After(0, () => _ = RunAsync());
        Scheduler.After(WatchdogTimeout, Watch);
    }

    public Agent Agent => _agent;

    public Process Process { get; }

    public Server? Server { get; private set; }

    public string? Problem { get; private set; } = "the agent is starting";

    public bool IsStopping { get; private set; }

    public string Name => _node.Name;

    public NodeAddress Address => new(_node.Address, _node.HostName, _settings.Port, _settings.BusPort);

    public (string? Machine, string? Zone) Placement => ($"machine-{_node.Machine}", null);

    public TimeProvider Time => Scheduler;

    public string BootId => $"boot-{_node.Boots}";

    public string? Password { get; }

    public long? MemoryLimit => null;

    public IDataDirectory Files { get; }

    private World World => _node.World;

    private Scheduler Scheduler => World.Scheduler;

    public void Stop(int restartDelay)
    {
        (IsStopping, _restartDelay) = (true, restartDelay);
        Process.After(0, _agent.Stop);
    }

    public void Handle(Request request, Action<NodeStatus> reply) => _ = HandleAsync(request, reply);

    public AgentLink GetLink(string node) => _links.GetValueOrDefault(node) ?? (_links[node] = new(_node, this, node));

    public void OnDisconnected(string node) => _agent.OnDisconnected(node);

    /// <summary>Performs an effect, unless a fault strikes just before it.</summary>
    public void Perform(Action effect)
    {
        if (Process.IsResponsive)
        {
            World.CountEffect(_node);
        }

        Process.Run(effect);
    }

    public string DeriveSecret(string purpose) => Credentials.Hash(purpose);

    public string CreateId() => Scheduler.CreateId()[..12];

    public Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken = default)
    {
        var done = new TaskCompletionSource();
        cancellationToken.UnsafeRegister(static state => ((TaskCompletionSource)state!).TrySetResult(), done);
        Process.After(ToMilliseconds(delay), () => done.TrySetResult());
        return done.Task;
    }

    public Task<ServerExit> RunServerAsync(IReadOnlyList<string> settings)
    {
        var exit = new TaskCompletionSource<ServerExit>();
        Perform(() =>
        {
            IEnumerable<string> lines = [.. _settings.Configuration, .. _settings.UserConfiguration, .. settings];
            Action<ServerExit> exited = result => Process.After(Scheduler.Between(0, 30), () => exit.SetResult(result));
            Server = _node.Kind switch
            {
                NodeKind.Sentinel => new SentinelServer(_node, lines, exited),
                NodeKind.Raft => new RaftServer(_node, lines, exited),
                _ => new RedisServer(_node, lines, exited),
            };
            Server.Process.After(0, Server.Start);
        });
        return exit.Task;
    }

    public void StopServer(bool kill) => Perform(() =>
    {
        if (kill)
        {
            Server?.Exit(137, "killed by the agent");
        }
        else
        {
            // Redis handles the signal in its next periodic task.
            Server?.Process.After(Scheduler.Between(0, 100), Server.Terminate);
        }
    });

    public Task<IReadOnlyList<RespValue>?> SendAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout)
    {
        var reply = new TaskCompletionSource<IReadOnlyList<RespValue>?>();
        Perform(() =>
        {
            var server = Server;
            _lastCommand = Math.Max(_lastCommand, Scheduler.Now + Scheduler.Between(0, 1));
            Scheduler.After(_lastCommand - Scheduler.Now, () =>
            {
                if (server?.Process.IsResponsive != true)
                {
                    Process.After(server?.Process.IsAlive == true ? ToMilliseconds(timeout) : 1, () => reply.TrySetResult(null));
                }

                server?.Process.Run(() =>
                {
                    var replies = Execute(server, commands);
                    Process.After(Scheduler.Between(0, 1), () => reply.TrySetResult(replies));
                });
            });
        });
        return reply.Task;
    }

    public Task<IReadOnlyList<RespValue>?> SendAsync(RedisEndpoint server, IReadOnlyList<RedisCommand> commands, TimeSpan timeout)
    {
        var reply = new TaskCompletionSource<IReadOnlyList<RespValue>?>();
        Perform(() =>
        {
            var target = World.Network.Reach(_node, server.Host);
            var isRefused = target is { Server: null or { Process.IsAlive: false } };
            Process.After(isRefused ? 1 : ToMilliseconds(timeout), () => reply.TrySetResult(null));
            if (target?.Server is { Process.IsAlive: true } other)
            {
                var socket = Socket.Connect(_node, Process, target, other.Process);
                socket.Send(() =>
                {
                    var replies = Execute(other, commands);
                    socket.Peer.Send(() => reply.TrySetResult(replies));
                    socket.Peer.Close();
                });
            }
        });
        return reply.Task;
    }

    public Task<NodeStatus?> AskAsync(string node, Request request, TimeSpan timeout)
    {
        var reply = new TaskCompletionSource<NodeStatus?>();
        Perform(() => GetLink(node).Ask(request, Scheduler.Now + ToMilliseconds(timeout), reply));
        return reply.Task;
    }

    public string? ExplainFailure(string node) => null;

    public Task<bool> IsServingAsync(string node) =>
        Task.FromResult(World.Network.Reach(_node, node)?.Server?.Process.IsResponsive == true);

    public TopologyShape? ReadShape() => World.Shape;

    public async Task<TimeSpan> ConfirmStopAsync()
    {
        await DelayAsync(TimeSpan.FromMilliseconds(50));
        return TimeSpan.FromMilliseconds(9 * SimulatedNode.GracePeriod);
    }

    public void ReportPrimary(string? node)
    {
    }

    public void ReportHealth(bool isAlive, string? problem)
    {
        if (problem != Problem && Process.IsAlive)
        {
            Scheduler.Log(Name, $"health: {problem ?? "ready"}");
        }

        (Problem, _lastReport) = (problem, Scheduler.Now);
    }

    public void Log(string message)
    {
        if (Process.IsAlive)
        {
            Scheduler.Log(Name, $"{message}");
        }
    }

    private static long ToMilliseconds(TimeSpan time) => Math.Max(0, (long)Math.Ceiling(time.TotalMilliseconds));

    private static RespValue[]? Execute(Server server, IReadOnlyList<RedisCommand> commands)
    {
        var replies = new RespValue[commands.Count];
        for (var index = 0; index < replies.Length && server.Process.IsAlive; index++)
        {
            var words = new string[commands[index].ArgumentCount + 1];
            var arguments = commands[index].Arguments;
            for (var word = 0; word < words.Length; word++)
            {
                words[word] = word == 0 ? commands[index].Name : Encoding.UTF8.GetString(arguments.Read());
            }

            replies[index] = server.Execute(words);
        }

        return server.Process.IsAlive ? replies : null;
    }

    private async Task RunAsync()
    {
        try
        {
            var code = await _agent.RunAsync();
            if (Process.IsAlive)
            {
                _node.Log($"exits with {code}");
                _node.End(_restartDelay);
            }
        }
        catch (Exception exception)
        {
            Scheduler.Fail($"the agent of {Name} threw {exception}");
        }
    }

    private async Task HandleAsync(Request request, Action<NodeStatus> reply)
    {
        var status = await _agent.HandleAsync(request);
        Perform(() => reply(status));
    }

    private void Watch()
    {
        if (Process.IsAlive && Scheduler.Now - _lastReport < WatchdogTimeout)
        {
            Scheduler.After(_lastReport + WatchdogTimeout - Scheduler.Now, Watch);
        }
        else if (Process is { IsAlive: true, IsPaused: true })
        {
            _node.Kill(_node.IsWanted ? _restartDelay : null);
        }
        else if (Process.IsAlive)
        {
            Scheduler.Fail($"the agent of {Name} stopped reporting its health");
        }
    }
}

using NodeAgent.Core.Messages;
using NodeAgent.Core.Settings;
using RedisLib;
using RedisLib.Resp;

namespace NodeAgent.Core.Nodes;

/// <summary>Holds the state and the services that all parts of the core share.</summary>
internal sealed class Node(INodeHost host, AgentSettings settings)
{
    /// <summary>The time for a server or an agent to reply. It decides when to try again, and never whether a step is safe.</summary>
    public static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The interval at which a loop checks its state while there is nothing to do.</summary>
    public static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(1);

    /// <summary>The time that a node has to hand over its role. It leaves time for the server to exit within the grace period.</summary>
    public static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(15);

    private readonly long _start = host.Time.GetTimestamp();
    private TimeSpan _lastReply;

    public INodeHost Host => host;

    public AgentSettings Settings => settings;

    public ServerSettings ServerSettings { get; } = new(settings);

    public string Name => host.Name;

    /// <summary>Gets the time since the agent started.</summary>
    public TimeSpan Now => host.Time.GetElapsedTime(_start);

    /// <summary>Gets the signal that is raised when the server exits, the node begins to stop, or the shape changes.</summary>
    public Signal Changed { get; } = new(host);

    public Peers Peers => field ??= new(this);

    public TopologyShape Shape { get; private set; } = new(0, 0, 0);

    /// <summary>Gets the names of the data nodes in the shape.</summary>
    public IReadOnlyList<string> Servers { get; private set; } = [];

    public IReadOnlyList<string> Sentinels { get; private set; } = [];

    /// <summary>Gets the servers or the sentinels, whichever this node is one of.</summary>
    public IReadOnlyList<string> Group => settings.Kind == NodeKind.Sentinel ? Sentinels : Servers;

    public bool IsMember => Group.Contains(Name);

    public bool IsServerRunning { get; set; }

    /// <summary>Gets or sets a value indicating whether the server has finished loading since it started.</summary>
    public bool HasLoaded { get; set; }

    /// <summary>Gets or sets a value indicating whether the node must hand over its role, so that the server can be stopped.</summary>
    public bool IsStopping { get; set; }

    /// <summary>Gets or sets a value indicating whether the topology no longer depends on this node, which must start empty.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>Gets or sets a value indicating whether a migration has made the topology read-only.</summary>
    public bool IsReadOnly { get; set; } = new ServerSettings(settings).GetAll("replicaof").LastOrDefault() is [_, "0"];

    /// <inheritdoc cref="Request.EarlierCopy"/>
    public EarlierCopy? EarlierCopy { get; set; }

    /// <summary>Gets or sets the step of a resize that is in progress, for a step that takes long.</summary>
    public string? ResizeStep { get; set; }

    /// <summary>Gets or sets a value indicating whether the agent has finished, so that its remaining loops must end.</summary>
    public bool HasEnded { get; set; }

    public bool IsActive => IsServerRunning && !IsStopping && !IsRemoved;

    /// <summary>Gets the time since the server last replied to anything.</summary>
    public TimeSpan Silence => Now - _lastReply;

    public RedisEndpoint Endpoint => new(host.Address.Host, host.Address.Port);

    public void SetShape(TopologyShape shape)
    {
        Shape = shape;
        Servers = [.. GetServers(shape.Servers).Where((_, index) => shape.Includes(index + 1))];
        Sentinels = [.. Enumerable.Range(1, shape.Sentinels).Select(number => $"{settings.Topology}-sentinel-{number}")];
    }

    /// <summary>Returns the names of the data nodes in a topology of a size.</summary>
    public IEnumerable<string> GetServers(int count) => Enumerable.Range(1, count).Select(number => $"{settings.Topology}-{number}");

    public Request CreateRequest(RequestKind kind = RequestKind.Status) => new(kind, Name);

    /// <summary>Returns the full path of a file on the volume, for messages.</summary>
    public string GetPath(string file) => $"{ServerSettings.Get("dir") ?? "."}/{file}";

    public Task DelayAsync(TimeSpan delay) => host.DelayAsync(delay);

    /// <summary>Waits for a task, unless that would delay a restart or a stop. Returns whether the task has completed.</summary>
    public async Task<bool> WaitWhileActiveAsync(Task task)
    {
        while (!task.IsCompleted && IsActive)
        {
            await Task.WhenAny(task, Changed.Next);
        }

        await (task.IsCompleted ? task : Task.CompletedTask);
        return task.IsCompleted;
    }

    /// <summary>Sends commands to this node's server. Returns the replies, or null if they don't arrive in time.</summary>
    public async Task<IReadOnlyList<RespValue>?> SendAsync(params RedisCommand[] commands)
    {
        var replies = await host.SendAsync(commands, ReplyTimeout);
        _lastReply = replies is null ? _lastReply : Now;
        return replies;
    }

    /// <summary>Sends commands to this node's server, and returns whether it has run all of them without an error.</summary>
    public async Task<bool> RunAsync(params RedisCommand[] commands) =>
        await SendAsync(commands) is { } replies && !replies.Any(reply => reply.IsError);

    /// <summary>Sends a command to this node's server. Returns the reply, or null if it's an error or doesn't arrive in time.</summary>
    public async Task<RespValue?> QueryAsync(RedisCommand command) => await SendAsync(command) is [{ IsError: false } reply] ? reply : null;
}

using System.Text;
using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Runtime;
using NodeAgent.Tests.Simulation.Servers;

namespace NodeAgent.Tests.Simulation.Platform;

/// <summary>Holds a deployed topology, its network, and the clients that write to every server that lets them.</summary>
internal sealed class World
{
    public const string ServiceName = "cache";
    public const int PasswordOverlap = 5000;

    /// <summary>The longest time between two rounds of writes. Clients also write around each command that changes a server.</summary>
    private const int MaxWriteInterval = 400;

    private readonly Dictionary<string, SimulatedNode> _nodes = [];
    private (int Count, Action<SimulatedNode> Strike)? _aimed;

    public World(Scheduler scheduler, WorldOptions options)
    {
        (Scheduler, Options, Shape, Durability) = (scheduler, options, options.Shape, options.Durability);
        (Network, Ledger, Faults) = (new(scheduler, options.Addressing, options.MaxLatency), new(this), new(this));
        Resize(Shape);
        SendWrites();
    }

    public Scheduler Scheduler { get; }

    public WorldOptions Options { get; }

    public Network Network { get; }

    public Ledger Ledger { get; }

    public Faults Faults { get; }

    public List<SimulatedNode> Nodes { get; } = [];

    public IEnumerable<SimulatedNode> Members => Nodes.Where(IsMember);

    public TopologyShape Shape { get; private set; }

    /// <summary>Gets or sets the password with which containers start.</summary>
    public string Password { get; set; } = "password";

    /// <summary>Gets or sets the persistence with which containers start.</summary>
    public Durability Durability { get; set; }

    /// <summary>Gets the range of slots of each shard, in the order in which they were assigned.</summary>
    public List<(int First, int Last)> SlotRanges { get; } = [];

    public int ShardCount => Options.Topology == NodeKind.Cluster ? SlotRanges.Count : 1;

    /// <summary>Gets a value indicating whether any fault is in effect, or any member is down.</summary>
    public bool IsTroubled => Faults.IsAnyActive || Nodes.Exists(node => !node.IsRunning && IsMember(node));

    /// <summary>Gets a buffer in which servers format their replies.</summary>
    public StringBuilder Buffer { get; } = new();

    public SimulatedNode? Find(string name) => _nodes.GetValueOrDefault(name);

    public bool IsMember(SimulatedNode node) => node.Number <= (node.Kind == NodeKind.Sentinel ? Shape.Sentinels : Shape.Servers);

    public int FindShard(int first, int last)
    {
        if (!SlotRanges.Exists(range => range.First <= last && first <= range.Last))
        {
            SlotRanges.Add((first, last));
        }

        var shard = SlotRanges.IndexOf((first, last));
        if (shard < 0)
        {
            Scheduler.Fail($"the slots {first}-{last} overlap another range, which isn't modeled");
        }

        return Math.Max(shard, 0);
    }

    /// <summary>Changes the size as Kubernetes does, which starts the new nodes and asks the surplus ones to stop.</summary>
    public void Resize(TopologyShape shape)
    {
        Scheduler.Log("platform", $"* the shape is {shape}");
        var before = Members.ToList();
        Shape = shape;
        Add(Options.Topology, "cache", shape.Servers);
        Add(NodeKind.Sentinel, "cache-sentinel", shape.Sentinels);
        foreach (var node in before.Except(Members).ToList())
        {
            node.WasRemovedWhileStopping = node.Host is { IsStopping: true };
            node.Stop();
        }

        Ledger.OnCopyLost();
        Members.Except(before).ToList().ForEach(node => node.StartAfter(Scheduler.Between(0, 500)));
    }

    /// <summary>Runs an action just before the agents' Nth effect from now. It receives the node whose effect that is.</summary>
    public void Aim(int effect, Action<SimulatedNode> strike) => _aimed = (effect, strike);

    public void CancelAim() => _aimed = null;

    public void CountEffect(SimulatedNode node)
    {
        if (_aimed is var (count, strike))
        {
            _aimed = count > 1 ? (count - 1, strike) : null;
            if (count <= 1)
            {
                strike(node);
            }
        }
    }

    public AgentSettings CreateSettings(NodeKind kind) => new()
    {
        Kind = kind,
        Topology = "cache",
        Port = kind == NodeKind.Sentinel ? SentinelServer.Port : RedisServer.Port,
        BusPort = kind is NodeKind.Cluster or NodeKind.Raft ? RedisServer.Port + 10_000 : 0,
        IsRaftNode = kind == NodeKind.Raft,
        Configuration = kind is NodeKind.Sentinel or NodeKind.Raft ? ["dir /data"] : CreateConfiguration(kind),
        UserConfiguration = kind == NodeKind.Sentinel ? [] : Options.UserConfiguration,
        ServiceName = ServiceName,
        DetectionTime = TimeSpan.FromMilliseconds(Options.DetectionTime),
        FailoverTimeout = TimeSpan.FromMilliseconds(3 * Options.DetectionTime),
        AvailabilityAfter = Options.AvailabilityAfter is { } time ? TimeSpan.FromMilliseconds(time) : null,
        PasswordOverlap = TimeSpan.FromMilliseconds(PasswordOverlap),
    };

    private string[] CreateConfiguration(NodeKind kind) =>
    [
        "dir /data",
        "repl-diskless-sync-delay 0",
        Durability == Durability.Snapshots ? "save 10 1" : "save \"\"",
        Durability is Durability.Aof or Durability.AofAlways ? "appendonly yes" : "appendonly no",
        Durability == Durability.AofAlways ? "appendfsync always" : "appendfsync everysec",
        .. kind == NodeKind.Cluster ? (string[])["cluster-enabled yes", $"cluster-node-timeout {Options.DetectionTime}"] : [],
    ];

    private void Add(NodeKind kind, string prefix, int count)
    {
        foreach (var number in Enumerable.Range(1, count).Where(number => Find($"{prefix}-{number}") is null))
        {
            Nodes.Add(_nodes[$"{prefix}-{number}"] = new(this, $"{prefix}-{number}", number, kind));
        }
    }

    private void SendWrites()
    {
        Ledger.Observe();
        Nodes.ForEach(node => node.Server?.AcceptWrites());
        Scheduler.After(Scheduler.Between(1, MaxWriteInterval), SendWrites);
    }
}

using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Modes.Cluster;
using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisLib.Tests.Modes.Cluster;

/// <summary>
/// Simulates the commands that resharding sends, on one thread and in virtual time. Gossip and replication are instantaneous, so the model
/// can't lose the writes that a real failover can.
/// </summary>
internal sealed class SimulatedCluster : TimeProvider, IReshardNodes
{
    public const long Mebibyte = 1 << 20;

    private const long TransferBytesPerMillisecond = 25_000;

    private static readonly RespValue Ok = RespValue.SimpleString("OK");

    private readonly ConcurrentDictionary<(RedisEndpoint Node, string Name), string> _originals = new();
    private readonly Dictionary<SimulatedNode, (int[] Slots, SimulatedNode Source, int Polls)> _imports = [];
    private TimeSpan _now;

    /// <summary>Creates shards with one replica each, and divides the slots among the first <paramref name="owners"/> of them.</summary>
    public SimulatedCluster(int shards, int owners, long maxMemory = 0, string policy = "allkeys-lru")
    {
        Dictionary<string, string> file = new()
        {
            ["maxmemory"] = $"{maxMemory}",
            ["maxmemory-policy"] = policy,
            ["cluster-node-timeout"] = "1500",
            ["cluster-allow-replica-migration"] = "no",
            ["proto-max-bulk-len"] = $"{512 * Mebibyte}",
            ["client-query-buffer-limit"] = $"{1024 * Mebibyte}",
            ["min-replicas-to-write"] = "0",
        };
        Nodes = [.. Enumerable.Range(1, 2 * shards).Select(number => new SimulatedNode(number, file))];
        Nodes[shards..].Zip(Nodes).ToList().ForEach(pair => pair.First.Master = pair.Second);
        Owners = [.. Enumerable.Range(0, HashSlot.Count).Select(slot => Nodes[slot * owners / HashSlot.Count])];
    }

    public List<SimulatedNode> Nodes { get; }

    public SimulatedNode[] Owners { get; }

    /// <summary>Gets the commands that are renamed.</summary>
    public HashSet<string> Disabled { get; } = [];

    public bool IsAtomic { get; set; }

    /// <summary>Gets or sets an action that runs before and after each command. It returns whether the connection breaks.</summary>
    public Func<bool> Interfere { get; set; } = () => false;

    /// <summary>Gets whether a transfer has blocked a node for longer than another node's timeout.</summary>
    public bool WasBlockedTooLong { get; private set; }

    public IReadOnlyList<string> Warnings { get; private set; } = [];

    /// <summary>Gets the reported steps, each with the memory of the nodes in MiB.</summary>
    public List<string> Log { get; } = [];

    public TimeProvider Time => this;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => _now.Ticks;

    public TopologySpecification GetSpecification(int masters) =>
        new() { Mode = RedisMode.Cluster, DataNodes = [.. Nodes.Select(node => new TopologyNode(node.Endpoint))], Masters = masters };

    public Task ReshardAsync(int masters, IEnumerable<SimulatedNode> leaving, CancellationToken cancellationToken = default) =>
        new Resharding(this, new(this, _originals), GetSpecification(masters), [.. leaving.Select(node => node.Endpoint)])
        {
            Progress = new Reports(this),
        }.RunAsync(cancellationToken);

    /// <summary>Changes a setting on every node, as if it had been in the configuration file.</summary>
    public void Configure(string name, object value) => Nodes.ForEach(node => node.Settings[name] = node.File[name] = $"{value}");

    /// <summary>Returns the master that serves a key.</summary>
    public SimulatedNode Route(string key) => SimulatedNode.Dataset.GetSlot(key) is var slot && Owners[slot].Data.In(slot).ContainsKey(key)
        ? Owners[slot]
        : Owners[slot].Migrating.GetValueOrDefault(slot) is { } target ? target.Master ?? target : Owners[slot];

    /// <summary>Crashes a node, which loses its changed settings. If its replica takes over, the state of its open slots is lost.</summary>
    public void Crash(SimulatedNode node, bool failsOver)
    {
        (node.DownUntil, node.Settings) = (_now + TimeSpan.FromSeconds(2), new(node.File));
        node.Restarts++;
        _imports.Remove(node);
        if (failsOver)
        {
            Promote(Nodes.First(replica => replica.Master == node));
        }
    }

    public Task<ClusterNodeReport[]> ReadAsync(bool waitForSlowNodes, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var slots = Enumerable.Range(0, HashSlot.Count).ToLookup(slot => Owners[slot]);
        var view = Nodes.ConvertAll(node => new ClusterNode(
            node.Id, node.Endpoint, 0, [], node.Master?.Id, node.Epoch, true, [.. SlotRange.FromSlots(slots[node])]));
        return Task.FromResult<ClusterNodeReport[]>([.. Nodes.Select(node => node.DownUntil is not null
            ? new ClusterNodeReport(node.Endpoint, new Dictionary<string, string>(), [], null, $"{node.Endpoint} is down")
            : new(
                node.Endpoint,
                new Dictionary<string, string> { ["cluster_state"] = "ok" },
                view.ConvertAll(seen => seen.Id != node.Id ? seen : seen with
                {
                    Flags = ["myself"],
                    OpenSlots =
                    [
                        .. node.Importing.Select(open => new OpenSlot(open.Key, open.Value.Id, node.Id)),
                        .. node.Migrating.Select(open => new OpenSlot(open.Key, node.Id, open.Value.Id)),
                    ],
                }),
                RoleReply.StandaloneMaster with { IsLinkUp = node.Master?.DownUntil is null },
                null))]);
    }

    public Task<IReadOnlyList<RespValue>> SendAsync(RedisEndpoint node, IReadOnlyList<RedisCommand> commands, bool isSlow = false)
    {
        var server = Find(node);
        List<RespValue> replies = [];
        while (commands.Count > 0)
        {
            if (Interfere() || server.DownUntil is not null)
            {
                return Task.FromException<IReadOnlyList<RespValue>>(new RedisConnectionException($"{node} is unreachable", node, true));
            }

            if (replies.Count == commands.Count)
            {
                break;
            }

            var command = commands[replies.Count];
            server.Evict();
            var arguments = Enumerable.Range(0, command.ArgumentCount).Select(index => Encoding.UTF8.GetString(command.Argument(index)));
            replies.Add(Execute(server, [command.Name, .. arguments]));
        }

        return Task.FromResult<IReadOnlyList<RespValue>>(replies);
    }

    public Task RunAsync(ClusterStep step, CancellationToken cancellationToken)
    {
        var node = Find(step.Node);
        if (step.Arguments is ["SETSLOT", ..])
        {
            return SendAsync(step.Node, [RedisCommand.Create("CLUSTER", [.. step.Arguments.Select(word => (RedisArgument)word)])]);
        }

        Assert.DoesNotContain(node, Owners);
        (node.Master, node.Data) = (step.Arguments is ["REPLICATE", var id] ? Find(id) : null, new());
        return Task.CompletedTask;
    }

    public Task FailOverAsync(RedisEndpoint replica, CancellationToken cancellationToken)
    {
        Promote(Find(replica));
        return Task.CompletedTask;
    }

    public Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _now += delay;
        Nodes.FindAll(node => node.DownUntil <= _now).ForEach(node => node.DownUntil = null);
        return Task.CompletedTask;
    }

    private static int Parse(string number) => int.Parse(number, CultureInfo.InvariantCulture);

    private static RespValue List(params IEnumerable<RespValue> items) => RespValue.Aggregate(RespType.Array, [.. items]);

    private static RespValue Texts(params IEnumerable<string> items) => List(items.Select(RespValue.BulkString));

    private SimulatedNode Find(RedisEndpoint endpoint) => Nodes.First(node => node.Endpoint == endpoint);

    private SimulatedNode Find(string id) => Nodes.First(node => node.Id == id);

    private void Promote(SimulatedNode replica)
    {
        var old = replica.Master!;
        (replica.Data, replica.Epoch) = (old.Data, Nodes.Max(node => node.Epoch) + 1);
        Nodes.FindAll(node => node.Master == old || node == old).ForEach(node => node.Master = node == replica ? null : replica);
        old.Importing.Clear();
        old.Migrating.Clear();
        Owners.AsSpan().Replace(old, replica, EqualityComparer<SimulatedNode>.Default);
    }

    private RespValue Execute(SimulatedNode node, string[] words) => words switch
    {
        _ when Disabled.Contains(words[0]) => RespValue.Error($"ERR unknown command '{words[0]}'"),
        ["CLUSTER", "COUNTKEYSINSLOT", var slot] => RespValue.Integer(node.Data.In(Parse(slot)).Count),
        ["CLUSTER", "GETKEYSINSLOT", var slot, var count] => Texts(node.Data.In(Parse(slot)).Keys.Take(Parse(count))),
        ["CLUSTER", "SETSLOT", var slot, var state, .. var id] => SetSlot(node, Parse(slot), state, id is [var one] ? Find(one) : null),
        ["EVAL", _, "0", .. var ranges] => ranges is [] ? RespValue.Null : StartImport(node, ranges),
        ["CLUSTER", "MIGRATION", "STATUS", ..] => ContinueImport(node),
        ["CLUSTER", "MIGRATION", "CANCEL", _] => RespValue.Integer(_imports.Remove(node) ? 1 : 0),
        ["COMMAND", ..] => List(IsAtomic ? Ok : RespValue.Null, RespValue.Null),
        ["MEMORY", "USAGE", var key, ..] =>
            node.Data.In(SimulatedNode.Dataset.GetSlot(key)).TryGetValue(key, out var bytes) ? RespValue.Integer(bytes) : RespValue.Null,
        ["MIGRATE", var host, var port, _, _, var timeout, _, "KEYS", .. var keys] =>
            Migrate(node, Find(new RedisEndpoint(host, Parse(port))), Parse(timeout), keys),
        ["INFO"] => RespValue.BulkString(
            $"used_memory:{node.Used}\nused_memory_startup:{SimulatedNode.BaseBytes}\nmaxmemory:{node.Settings["maxmemory"]}\n"
            + $"maxmemory_policy:{node.Settings["maxmemory-policy"]}\nevicted_keys:{node.Evicted}\n"
            + $"run_id:{node.Restarts}\nrole:{(node.Master is null ? "master" : "slave")}\n"
            + $"number_of_libraries:{node.Data.Libraries.Count}\ndb0:keys={node.Data.Count},expires=0"),
        ["CONFIG", "GET", var name] => Texts(name, node.Settings[name]),
        ["CONFIG", "SET", var name, not "?" and var value] => RespValue.SimpleString(node.Settings[name] = value),
        ["FUNCTION", "LIST", _] => List(node.Data.Libraries.Select(library => List(
        [
            .. Texts("library_name", library.Key, "library_code", library.Value, "functions").AsArray(), List(Texts("name", library.Key)),
        ]))),
        ["FUNCTION", "LOAD", var code] => node.Data.Libraries.TryAdd(code.Split(' ')[0], code) ? Ok : RespValue.Error("ERR exists"),
        ["FLUSHALL" or "FLUSHDB"] => node.Data.Count == 0 ? Ok : throw new InvalidOperationException("A node with keys was flushed."),
        ["ASKING" or "SELECT" or "BGREWRITEAOF", ..] => Ok,
        _ => RespValue.Error("ERR invalid arguments"),
    };

    private RespValue SetSlot(SimulatedNode node, int slot, string state, SimulatedNode? other)
    {
        if (slot < 0 || node.Master is not null || other?.Master is not null
            || (state == "IMPORTING" && Owners[slot] == node) || (state == "MIGRATING" && Owners[slot] != node))
        {
            return RespValue.Error($"ERR can't set the slot to {state}");
        }

        if (state is "IMPORTING" or "MIGRATING")
        {
            (state == "IMPORTING" ? node.Importing : node.Migrating)[slot] = other!;
            return Ok;
        }

        node.Migrating.Remove(slot);
        if ((state == "STABLE" || other == node) && node.Importing.Remove(slot) && other == node)
        {
            // The old owner deletes the keys that it still has when it learns of the new one.
            var old = Owners[slot];
            old.Data.In(slot).Keys.ToList().ForEach(key => old.Data.Remove(slot, key));
            Owners[slot] = node;
        }

        return Ok;
    }

    private RespValue Migrate(SimulatedNode source, SimulatedNode target, int timeout, string[] keys)
    {
        foreach (var key in keys)
        {
            var slot = SimulatedNode.Dataset.GetSlot(key);
            if (!source.Data.In(slot).TryGetValue(key, out var bytes))
            {
                continue;
            }

            target.Evict();
            var milliseconds = bytes / TransferBytesPerMillisecond;
            WasBlockedTooLong |= Nodes.Exists(node => node.DownUntil is null && node.GetNumber("cluster-node-timeout") < milliseconds);
            var error = target.DownUntil is not null || milliseconds > timeout || bytes > target.GetNumber("client-query-buffer-limit")
                ? "IOERR error or timeout reading to target instance"
                : bytes > target.GetNumber("proto-max-bulk-len") ? "ERR Target instance replied with error: ERR Protocol error"
                : !target.Importing.ContainsKey(slot) ? "ERR Target instance replied with error: MOVED"
                : target.IsFull ? "ERR Target instance replied with error: OOM command not allowed when used memory > 'maxmemory'."
                : null;
            if (error is not null)
            {
                return RespValue.Error(error);
            }

            target.Data.Add(key, bytes);
            source.Data.Remove(slot, key);
        }

        return Ok;
    }

    private RespValue StartImport(SimulatedNode target, string[] ranges)
    {
        int[] slots = [.. ranges.Select(Parse).Chunk(2).SelectMany(range => Enumerable.Range(range[0], range[1] - range[0] + 1))];
        _imports[target] = (slots, Owners[slots[0]], Polls: 0);
        return Ok;
    }

    /// <summary>Completes an atomic migration at the third poll. Like a real one, it ignores the target's memory limit.</summary>
    private RespValue ContinueImport(SimulatedNode target)
    {
        if (!_imports.TryGetValue(target, out var import) || import.Source is not { DownUntil: null, Master: null })
        {
            return List(Texts("state", "failed", "last_error", "the connection was lost"));
        }

        _imports[target] = import with { Polls = import.Polls + 1 };
        foreach (var slot in import.Polls == 2 ? import.Slots : [])
        {
            Owners[slot] = target;
            foreach (var (key, bytes) in import.Source.Data.In(slot).ToList())
            {
                target.Data.Add(key, bytes);
                import.Source.Data.Remove(slot, key);
            }
        }

        return List(Texts("state", import.Polls >= 2 ? "completed" : "running"));
    }

    private sealed class Reports(SimulatedCluster cluster) : IProgress<ReshardProgress>
    {
        public void Report(ReshardProgress value)
        {
            cluster.Warnings = value.Warnings;
            var line = $"{value.Step} [{string.Join(' ', cluster.Nodes.Select(node => node.Used / Mebibyte))}]";
            cluster.Log.AddRange(cluster.Log.LastOrDefault() == line ? [] : [line]);
        }
    }
}

using System.Text;
using NodeAgent.Core;
using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;
using RedisLib.Resp;

namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Models a Redis data node. Its data is the latest write of a shard's history.</summary>
internal sealed class RedisServer : Server
{
    public const int Port = 6379;

    /// <summary>The settings that the agent can change, because the model implements them.</summary>
    private static readonly string[] ModeledSettings =
    [
        "min-replicas-to-write", "min-replicas-max-lag", "masteruser", "masterauth", "replica-priority", "appendonly", "save",
        "replica-announce-ip",
    ];

    private readonly List<Action> _afterLoading = [];
    private long _pauseEnd;
    private long? _shutdownDeadline;
    private bool _isExiting;
    private Write? _undated;

    public RedisServer(SimulatedNode node, IEnumerable<string> configuration, Action<ServerExit> exited)
        : base(node, configuration, exited) =>
        (Storage, Replication, Cluster) = (new(this), new(this), Get("cluster-enabled") == "yes" ? new(this) : null);

    public RedisStorage Storage { get; }

    public RedisReplication Replication { get; }

    public ClusterBus? Cluster { get; }

    public Write? Data { get; private set; }

    public bool IsLoading { get; private set; } = true;

    /// <summary>Gets a value indicating whether the server has loaded its files, so that <see cref="Data"/> is its node's copy.</summary>
    public bool HasLoaded { get; private set; }

    /// <summary>Gets the time at which the server started or was last promoted.</summary>
    public long MasterSince { get; private set; }

    public bool HasDisconnectedClients { get; set; }

    public int Priority => Get("replica-priority", 100);

    public string AnnouncedHost => Get("replica-announce-ip", Node.Address);

    /// <summary>Gets a value indicating whether the server is a replica that has only a snapshot that a crash left behind.</summary>
    public bool HasUndatedData => _undated is not null && _undated == Data && Replication is { IsMaster: false, State: not LinkState.Up };

    public bool IsPaused => Now < _pauseEnd || _shutdownDeadline is not null || _isExiting;

    public bool IsWritable => Replication.IsMaster && Process.IsResponsive && !IsLoading && !IsPaused && !Storage.RejectsWrites
        && Cluster?.IsHealthy != false && (RequiredReplicas == 0 || GoodReplicas >= RequiredReplicas);

    private int MaxLag => Get("min-replicas-max-lag", 10);

    private int RequiredReplicas => MaxLag == 0 ? 0 : Get("min-replicas-to-write", 0);

    private int GoodReplicas => Replication.Replicas.Count(link => link.IsOnline && (Now - link.LastAcknowledgment) / 1000 <= MaxLag);

    public override void Start()
    {
        MasterSince = Now;
        if (Get("replicaof").Split(' ') is [var host, var port])
        {
            Replication.Follow(host, (int)Parse(port));
        }

        if (Storage.Load() is not { } loaded || Cluster?.Load() == false)
        {
            Crash("Can't open the append-only file or the cluster configuration: No space left on device");
            return;
        }

        Load(loaded.Data, () =>
        {
            if (loaded.IsDamaged)
            {
                Crash(Storage.IsAofOn ? "Bad file format reading the append only file" : "Short read or OOM loading DB");
                return;
            }

            Scheduler.Log(Process.Name, $"loaded {Data}");
            _undated = Storage.IsAofOn || Node.HasFinalSnapshot ? null : Data;
            (HasLoaded, Node.HasFinalSnapshot) = (true, false);
            Replication.Restore(loaded);
            Cluster?.Start();
            Process.Every(1000, Tick);
        });
    }

    /// <summary>Replaces the data, and rejects most commands for the time that loading takes.</summary>
    public void Load(Write? data, Action loaded)
    {
        (IsLoading, Data) = (true, data);
        Process.After(data is null ? 0 : Node.LoadTime, () =>
        {
            IsLoading = false;
            loaded();
            var deferred = _afterLoading.ToList();
            _afterLoading.Clear();
            deferred.ForEach(Process.Run);
        });
    }

    public void AfterLoading(Action action) => _afterLoading.Add(action);

    public void Store(Write? data)
    {
        if (data != Data)
        {
            Data = data;
            Storage.Append();
        }
    }

    /// <summary>Empties the memory, but not the files.</summary>
    public void Empty() => Data = null;

    public bool Serves(int shard) => Cluster?.Owns(shard) ?? shard == 0;

    public override void AcceptWrites()
    {
        for (var shard = 0; HasLoaded && Replication.IsMaster && shard < World.ShardCount; shard++)
        {
            if (!Serves(shard) || !IsWritable)
            {
                continue;
            }

            World.Ledger.OnServing(this, shard);
            var write = World.Ledger.IsWriting ? new Write(Data, shard, Now) : null;
            Store(write ?? Data);
            if (write is not null && Process.IsAlive)
            {
                Replication.Feed(RedisReplication.WriteSize);
                World.Ledger.Acknowledge(this, write);
            }
        }
    }

    public void OnFullSynchronization()
    {
        foreach (var shard in Enumerable.Range(0, World.ShardCount).Where(shard => Replication.IsMaster && Serves(shard)))
        {
            World.Ledger.OnServing(this, shard);
        }
    }

    public void OnPromoted()
    {
        Scheduler.Log(Process.Name, $"becomes a master with {Data}");
        MasterSince = Now;
    }

    public void Crash(string output)
    {
        World.Ledger.OnCrash(Node);
        Exit(1, output);
    }

    public override void Exit(int code, string output)
    {
        if (!Storage.IsAofOn || Node.Disk.IsFull)
        {
            World.Ledger.OnCopyLost();
        }

        base.Exit(code, output);
    }

    public override void Terminate()
    {
        if (IsLoading)
        {
            base.Terminate();
        }
        else if (_shutdownDeadline is null && !_isExiting)
        {
            AcceptWrites();
            _shutdownDeadline = Now + (Get("shutdown-timeout", 10) * 1000);
            Replication.RequestAcknowledgments();
            ContinueShutdown();
        }
    }

    /// <summary>Finishes a requested shutdown, once the replicas have caught up or the time for that has passed.</summary>
    public void ContinueShutdown()
    {
        if (_shutdownDeadline is { } deadline && (Now >= deadline || Replication.Replicas.TrueForAll(HasCaughtUp)))
        {
            _shutdownDeadline = null;
            if (Storage.Finish())
            {
                // The last snapshot takes time, during which the server replies to nobody.
                _isExiting = true;
                Process.After(Storage.HasSavePoints ? World.Options.RewriteTime : 0, base.Terminate);
            }
            else
            {
                Scheduler.Log(Process.Name, $"refuses to exit");
            }
        }

        bool HasCaughtUp(ReplicaLink link) => link.Acknowledged == Replication.Offset;
    }

    public override RespValue Execute(string[] command)
    {
        if (_isExiting)
        {
            return RespValue.Error("ERR the server is exiting");
        }

        if (IsLoading && command[0] is "PING" or "REPLICAOF" or "CLUSTER" or "DBSIZE" or "BGREWRITEAOF" or "BGSAVE" or "EVAL")
        {
            return RespValue.Error("LOADING Redis is loading the dataset in memory");
        }

        switch (command)
        {
            case ["PING"]:
                return Storage.RejectsWrites ? RespValue.Error("MISCONF Errors writing to the disk") : RespValue.SimpleString("PONG");
            case ["INFO", ..]:
                return RespValue.BulkString(Describe(command));
            case ["PUBLISH", _, var message]:
                Publish(message.Length);
                return RespValue.Integer(0);
            case ["DBSIZE"]:
                return RespValue.Integer(Data?.Depth ?? 0);
            case ["CLUSTER", "NODES" or "INFO" or "MYID"] when Cluster is not null:
                return Cluster.Execute(command);
            case ["CONFIG", "GET", var name]:
                return ToArray(name, Get(name, name == "min-replicas-max-lag" ? "10" : ""));
        }

        // The clients write at the last moment before a change, and at the first moment after it.
        Scheduler.Log(Process.Name, $"{Abbreviate(command)}");
        AcceptWrites();
        var reply = Change(command);
        AcceptWrites();
        return reply;
    }

    private static string Abbreviate(string[] command) => string.Join(' ', command.Select(word => word.Length < 40 ? word : word[..7]));

    private RespValue Change(string[] command)
    {
        switch (command)
        {
            case ["REPLICAOF", _, _] when Cluster is not null:
                return RespValue.Error("ERR REPLICAOF not allowed in cluster mode.");
            case ["REPLICAOF", "NO", "ONE"]:
                Replication.Promote();
                return Ok;
            case ["REPLICAOF", var host, var port]:
                if (host != Replication.MasterHost || Parse(port) != Replication.MasterPort)
                {
                    Replication.Follow(host, (int)Parse(port));
                }

                return Ok;
            case ["CONFIG", "SET", .. var pairs] when pairs.Chunk(2).All(pair => ModeledSettings.Contains(pair[0])):
                foreach (var pair in pairs.Chunk(2))
                {
                    Configure(pair[0], pair[1]);
                }

                return Ok;
            case ["CLIENT", "PAUSE", var duration, "WRITE"]:
                _pauseEnd = Math.Max(_pauseEnd, Now + Parse(duration));
                Process.After(_pauseEnd - Now, AcceptWrites);
                return Ok;
            case ["CLIENT", "UNPAUSE"]:
                _pauseEnd = 0;
                return Ok;
            case ["CLIENT", "KILL", "TYPE", "replica"]:
                return RespValue.Integer(Replication.DropReplicas(_ => true));
            case ["CLIENT", "KILL", "TYPE", "master"]:
                Replication.Reconnect();
                return RespValue.Integer(1);
            case ["CLIENT", "KILL", "USER", var user]:
                return RespValue.Integer(Replication.DropReplicas(link => link.User == user));
            case ["CLIENT", "KILL", "TYPE", "normal" or "pubsub"]:
                HasDisconnectedClients = true;
                return RespValue.Integer(0);
            case ["ACL", "DELUSER", var user]:
                Replication.DropReplicas(link => link.User == user);
                return ExecuteAcl(command);
            case ["ACL", ..]:
                return ExecuteAcl(command);
            case ["BGREWRITEAOF"]:
                Storage.Rewrite();
                return Ok;
            case ["BGSAVE"]:
                Storage.Save();
                return Ok;
            case ["EVAL", var script, "0", var master, var mode] when Cluster is not null && script.Contains("'failover', ARGV[2]"):
                // The script checks the replica's master, unless someone has removed that line.
                return Cluster.Follows(master) || !script.Contains("ARGV[1]") ? Cluster.Execute(["CLUSTER", "FAILOVER", mode]) : Ok;
            case ["CLUSTER", ..] when Cluster is not null:
                return Cluster.Execute(command);
            case ["SENTINEL", ..]:
                // A server can take the address of a sentinel, and this model has no separate port for sentinels.
                return RespValue.Error("ERR unknown command 'SENTINEL'");
            default:
                return Reject(command);
        }
    }

    /// <summary>Publishes a message, which advances a master's offset although it changes no data.</summary>
    public void Publish(int size)
    {
        if (Replication.IsMaster && Cluster is null && !IsPaused)
        {
            Replication.Feed(size);
        }
    }

    private void Configure(string name, string value)
    {
        var wasAofOn = Storage.IsAofOn;
        Settings[name] = value;
        if (wasAofOn != Storage.IsAofOn)
        {
            (wasAofOn ? Storage.CloseAof : (Action)Storage.Rewrite)();
        }
    }

    private void Tick()
    {
        if (!IsLoading)
        {
            Replication.Tick();
            Storage.Tick();
            ContinueShutdown();
        }
    }

    private string Describe(string[] command)
    {
        var text = World.Buffer.Clear();
        foreach (var section in command.Length > 1 ? command.AsSpan(1) : ["server", "persistence", "replication", "keyspace"])
        {
            Describe(section, text);
        }

        return text.ToString();
    }

    private void Describe(string section, StringBuilder text)
    {
        switch (section)
        {
            case "server":
                text.Append($"redis_version:{(World.Options.IsRedis7 ? "7.0.15" : "8.2.0")}\r\nrun_id:{RunId}\r\n");
                break;
            case "persistence":
                text.Append($"loading:{(IsLoading ? 1 : 0)}\r\nrdb_changes_since_last_save:{Storage.Changes}\r\n")
                    .Append($"rdb_last_save_time:{Storage.LastSave / 1000}\r\n")
                    .Append($"rdb_last_bgsave_status:{(Storage.HasSaveFailed ? "err" : "ok")}\r\n")
                    .Append($"aof_enabled:{(Storage.IsAofOn ? 1 : 0)}\r\naof_rewrite_in_progress:{(Storage.IsRewriting ? 1 : 0)}\r\n")
                    .Append($"aof_rewrite_scheduled:0\r\naof_last_bgrewrite_status:{(Storage.HasRewriteFailed ? "err" : "ok")}\r\n")
                    .Append($"aof_current_size:{(Storage.IsAofOn ? RedisStorage.GetSize(Data) : 0)}\r\n")
                    .Append($"aof_last_write_status:{(Storage.HasWriteFailed ? "err" : "ok")}\r\n");
                break;
            case "replication":
                Replication.Describe(text);
                text.Append(RequiredReplicas == 0 ? "" : $"min_slaves_good_slaves:{GoodReplicas}\r\n");
                break;
            case "keyspace":
                text.Append(Data is null ? "" : $"db0:keys={Data.Depth},expires=0,avg_ttl=0\r\n");
                break;
            default:
                Reject(["INFO", section]);
                break;
        }
    }
}

using NodeAgent.Core;
using NodeAgent.Tests.Simulation.Platform;
using RedisLib.Resp;

namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Models a sentinel's commands.</summary>
internal sealed class SentinelServer : Server
{
    public const int Port = 26379;
    private const int TickInterval = 100;

    public SentinelServer(SimulatedNode node, IEnumerable<string> configuration, Action<ServerExit> exited)
        : base(node, configuration, exited)
    {
        Settings["myid"] = RunId;
        foreach (var line in Lines.Where(line => line[0] == "sentinel"))
        {
            Settings[line[1]] = line[^1];
        }
    }

    public SentinelMonitor? Monitor { get; private set; }

    public long CurrentEpoch { get; set; }

    public string Id => Get("myid");

    public string AnnouncedHost => Get("announce-ip", Node.Address);

    public override void Start() => Process.Every(TickInterval, () => Monitor?.Tick());

    public override RespValue Execute(string[] command)
    {
        if (command is not (["PING" or "INFO", ..] or ["SENTINEL", "MASTER" or "REPLICAS" or "SENTINELS" or "CKQUORUM" or "MYID", ..]
            or ["SENTINEL", "GET-MASTER-ADDR-BY-NAME", _]))
        {
            Scheduler.Log(Process.Name, $"{string.Join(' ', command)}");
        }

        switch (command)
        {
            case ["PING"]:
                return RespValue.SimpleString("PONG");
            case ["ACL", ..]:
                return ExecuteAcl(command);
            case ["CLIENT", "KILL", ..]:
                return RespValue.Integer(0);
            case ["PUBLISH", "__sentinel__:hello", var message]:
                if (message.Split(',') is [var host, var port, var id, var epoch, _, var ip, var ipPort, var ipEpoch])
                {
                    Monitor?.OnHello(new(host, (int)Parse(port), id, Parse(epoch), ip, (int)Parse(ipPort), Parse(ipEpoch)));
                }

                return RespValue.Integer(1);
            case ["SENTINEL", "CONFIG", "SET", "announce-ip", var address]:
                Settings["announce-ip"] = address;
                return Ok;
            case ["SENTINEL", "MYID"]:
                return RespValue.BulkString(Id);
            case ["SENTINEL", "MONITOR", _, _, _, _] when Monitor is not null:
                return RespValue.Error("ERR Duplicate master name.");
            case ["SENTINEL", "MONITOR", var name, var master, var masterPort, var quorum]:
                Monitor = new(this, name, master, (int)Parse(masterPort)) { Settings = { ["quorum"] = quorum } };
                return Ok;
            case ["SENTINEL", "GET-MASTER-ADDR-BY-NAME", _]:
                return Monitor is null ? RespValue.Null : ToArray(Monitor.Announced.Host, $"{Monitor.Announced.Port}");
            case ["SENTINEL", "RESET", _]:
                Monitor?.Reset();
                return RespValue.Integer(Monitor is null ? 0 : 1);
            case ["SENTINEL", "MASTER" or "REPLICAS" or "SENTINELS" or "SET" or "REMOVE" or "FAILOVER" or "CKQUORUM", _, ..]:
                return Monitor is null ? RespValue.Error("ERR No such master with that name") : Execute(Monitor, command);
            default:
                return Reject(command);
        }
    }

    private RespValue Execute(SentinelMonitor monitor, string[] command)
    {
        switch (command[1])
        {
            case "MASTER":
                return Describe(monitor, monitor.Master, "master");
            case "REPLICAS":
                return ToArray(monitor.Replicas.Select(replica => Describe(monitor, replica, "slave")));
            case "SENTINELS":
                return ToArray(monitor.Sentinels.Select(sentinel => Describe(monitor, sentinel, "sentinel")));
            case "FAILOVER":
                return monitor.ForceFailover() is { } error ? RespValue.Error(error) : Ok;
            case "CKQUORUM":
                var usable = monitor.Sentinels.Count(sentinel => !sentinel.IsDown) + 1;
                return usable >= monitor.Majority ? RespValue.SimpleString($"OK {usable} usable Sentinels.") : RespValue.Error("NOQUORUM");
            case "REMOVE":
                Monitor = null;
                return Ok;
            default:
                foreach (var pair in command[3..].Chunk(2))
                {
                    monitor.Settings[pair[0]] = pair[1];
                }

                monitor.Reconnect();
                return Ok;
        }
    }

    private RespValue Describe(SentinelMonitor monitor, MonitoredInstance instance, string kind)
    {
        var isMaster = instance == monitor.Master;
        var flags = $"{(instance.IsDown ? "s_down," : "")}{(isMaster && monitor.IsObjectivelyDown ? "o_down," : "")}{kind}"
            + $"{(instance.Server is null ? ",disconnected" : "")}{(instance == monitor.Selected ? ",promoted" : "")}"
            + (isMaster && monitor.IsFailingOver ? $",failover_in_progress{(monitor.IsForced ? ",force_failover" : "")}" : "");
        List<string> fields =
        [
            "ip", instance.Host, "port", $"{instance.Port}", "runid", instance.RunId, "flags", flags,
            "last-ping-sent", $"{Now - instance.PingSent ?? 0}", "last-ok-ping-reply", $"{Now - instance.LastValidReply}",
            "s-down-time", $"{Now - instance.DownSince ?? 0}",
            "info-refresh", $"{Now - instance.LastInfo ?? 0}", "role-reported", instance.MasterHost is null ? "master" : "slave",
        ];
        fields.AddRange(kind switch
        {
            "master" =>
            [
                "config-epoch", $"{monitor.Epoch}", "quorum", monitor.Settings["quorum"], "failover-timeout", $"{monitor.FailoverTimeout}",
            ],
            "slave" => ["master-host", instance.MasterHost ?? "?", "master-link-status", instance.IsLinked ? "ok" : "err"],
            _ => (string[])["last-hello-message", $"{Now - instance.LastHello}"],
        });
        return ToArray(fields);
    }
}

using NodeAgent.Tests.Simulation.Platform;

namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Holds a hello message, with which a sentinel announces itself and the master that it knows.</summary>
internal sealed record Hello(string Host, int Port, string Id, long Epoch, string MasterHost, int MasterPort, long MasterEpoch);

/// <summary>Models how a sentinel monitors a master and fails it over. Its requests take no time.</summary>
internal sealed class SentinelMonitor(SentinelServer sentinel, string name, string host, int port)
{
    private const int PingPeriod = 1000;
    private const int HelloPeriod = 2000;
    private const int InfoPeriod = 10_000;
    private const int HelloSize = 150;

    private FailoverState _state;
    private long _stateSince;
    private long? _lastAttempt;
    private long _failoverEpoch;
    private (string Leader, long Epoch) _vote = ("", 0);

    private enum FailoverState
    {
        None,
        Electing,
        Selecting,
        AwaitingPromotion,
        Reconfiguring,
    }

    public string Name => name;

    public Dictionary<string, string> Settings { get; } = [];

    public MonitoredInstance Master { get; private set; } = new(host, port, sentinel.Node.World.Scheduler.Now);

    public List<MonitoredInstance> Replicas { get; } = [];

    public List<MonitoredInstance> Sentinels { get; } = [];

    public MonitoredInstance? Selected { get; private set; }

    /// <summary>Gets the server that clients are directed to.</summary>
    public MonitoredInstance Announced => _state == FailoverState.Reconfiguring ? Selected! : Master;

    public long Epoch { get; private set; }

    public bool IsObjectivelyDown { get; private set; }

    public bool IsFailingOver => _state != FailoverState.None;

    public bool IsForced { get; private set; }

    public int Majority => Math.Max(Get("quorum", 1), ((Sentinels.Count + 1) / 2) + 1);

    private string User => Settings.GetValueOrDefault("auth-user", "default");

    public int FailoverTimeout => Get("failover-timeout", 180_000);

    private World World => sentinel.Node.World;

    private long Now => World.Scheduler.Now;

    private IEnumerable<SentinelMonitor> ReachablePeers =>
        Sentinels.Where(other => other.IsAuthenticated && other.Server?.Process.IsResponsive == true)
            .Select(other => (other.Server as SentinelServer)?.Monitor).OfType<SentinelMonitor>()
            .Where(other => other != this && other.Master.Host == Master.Host);

    public void Tick()
    {
        var downAfter = Get("down-after-milliseconds", 30_000);
        Poll(Master, downAfter);
        for (var index = 0; index < Replicas.Count + Sentinels.Count; index++)
        {
            Poll(index < Replicas.Count ? Replicas[index] : Sentinels[index - Replicas.Count], downAfter);
        }

        Master.IsDown |= Master.MasterHost is not null && Now - Master.RoleSince > downAfter + (2 * InfoPeriod);
        IsObjectivelyDown = Master.IsDown && ReachablePeers.Count(other => other.Master.IsDown) + 1 >= Get("quorum", 1);
        if (IsObjectivelyDown && !IsFailingOver && !(Now - _lastAttempt < 2 * FailoverTimeout))
        {
            StartFailover(FailoverState.Electing);
        }

        ContinueFailover();
    }

    public void Reconnect() => Replicas.Append(Master).ToList().ForEach(instance => (instance.Server, instance.NextPing) = (null, 0));

    public void Reset()
    {
        Switch(Master.Host, Master.Port);
        Replicas.Clear();
        Sentinels.Clear();
    }

    public string? ForceFailover()
    {
        var error = IsFailingOver ? "INPROG Failover already in progress" : Select() is null ? "NOGOODSLAVE No suitable replica" : null;
        if (error is null)
        {
            StartFailover(FailoverState.Selecting);
        }

        return error;
    }

    public void OnHello(Hello hello)
    {
        if (Sentinels.Find(other => other.RunId == hello.Id && other.Host == hello.Host) is not { } sender)
        {
            Sentinels.RemoveAll(other => other.RunId == hello.Id || (other.Host == hello.Host && other.Port == hello.Port));
            Sentinels.Add(sender = new(hello.Host, hello.Port, Now) { RunId = hello.Id });
        }

        (sender.LastHello, sentinel.CurrentEpoch) = (Now, Math.Max(sentinel.CurrentEpoch, hello.Epoch));
        if (hello.MasterEpoch > Epoch)
        {
            Epoch = hello.MasterEpoch;
            if (hello.MasterHost != Master.Host || hello.MasterPort != Master.Port)
            {
                Switch(hello.MasterHost, hello.MasterPort);
            }
        }
    }

    private int Get(string setting, int defaultValue) => Settings.TryGetValue(setting, out var text) ? int.Parse(text) : defaultValue;

    private void Poll(MonitoredInstance instance, int downAfter)
    {
        var isPingDue = Now >= instance.NextPing;
        if (isPingDue || (instance.Server is not null && (Now >= instance.NextHello || IsInfoDue(instance))))
        {
            instance.NextPing = isPingDue ? Now + PingPeriod : instance.NextPing;
            instance.PingSent ??= isPingDue ? Now : null;
            Connect(instance);
            instance.IsBlocked &= instance.Server is RedisServer { IsPaused: true };
            if (instance is { Server.Process.IsResponsive: true, IsAuthenticated: true, IsBlocked: false })
            {
                Exchange(instance);
            }
        }

        instance.IsDown = Now - instance.PingSent > downAfter;
        instance.DownSince = instance.IsDown ? instance.DownSince ?? Now : null;
    }

    private void Connect(MonitoredInstance instance)
    {
        var server = World.Network.Reach(sentinel.Node, instance.Host)?.Server;
        var listensOnPort = (server is SentinelServer) == (instance.Port == SentinelServer.Port);
        server = server is { Process.IsAlive: true } && listensOnPort ? server : null;
        if (server != instance.Server)
        {
            (instance.Server, instance.IsBlocked) = (server, false);
            instance.IsAuthenticated = server is SentinelServer
                ? server.Users.Accepts(sentinel.Get("sentinel-user", "default"), sentinel.Get("sentinel-pass"))
                : server?.Users.Accepts(User, Settings.GetValueOrDefault("auth-pass", "")) == true;
        }
    }

    private void Exchange(MonitoredInstance instance)
    {
        var redis = instance.Server as RedisServer;
        if (instance.PingSent is not null && redis?.Storage.RejectsWrites != true)
        {
            (instance.PingSent, instance.LastValidReply) = (null, Now);
        }

        if (redis is not null && IsInfoDue(instance))
        {
            Refresh(instance, redis);
        }

        if (Now >= instance.NextHello && redis is { IsPaused: true })
        {
            instance.IsBlocked = true;
        }
        else if (Now >= instance.NextHello)
        {
            instance.NextHello = Now + HelloPeriod;
            var hello = new Hello(
                sentinel.AnnouncedHost, SentinelServer.Port, sentinel.Id, sentinel.CurrentEpoch, Announced.Host, Announced.Port, Epoch);
            redis?.Publish(HelloSize);
            foreach (var node in World.Nodes)
            {
                if (node.Server is SentinelServer { Monitor: { } other, Process.IsResponsive: true } receiver && other != this
                    && (redis is null ? receiver == instance.Server : other.IsSubscribedTo(redis)))
                {
                    other.OnHello(hello);
                }
            }
        }
    }

    private bool IsInfoDue(MonitoredInstance instance)
    {
        var isUrgent = instance != Master && (IsObjectivelyDown || IsFailingOver || instance is { MasterHost: not null, IsLinked: false });
        return instance.Port == RedisServer.Port && !(Now - instance.LastInfo < (isUrgent ? PingPeriod : InfoPeriod));
    }

    private bool IsSubscribedTo(RedisServer server) =>
        (Master.Server == server || Replicas.Exists(replica => replica.Server == server))
        && World.Network.AreConnected(sentinel.Node, server.Node);

    private void Refresh(MonitoredInstance instance, RedisServer server)
    {
        var replication = server.Replication;
        instance.RoleSince = (instance.MasterHost is null) == replication.IsMaster ? instance.RoleSince : Now;
        (instance.LastInfo, instance.RunId, instance.MasterHost) = (Now, server.RunId, replication.MasterHost);
        (instance.IsLinked, instance.Priority, instance.Offset) = (replication.State == LinkState.Up, server.Priority, replication.Offset);
        if (instance == Master)
        {
            replication.Replicas.ForEach(link => AddReplica(link.Host));
        }
        else if (instance == Selected && replication.IsMaster && _state == FailoverState.AwaitingPromotion)
        {
            Epoch = _failoverEpoch;
            Enter(FailoverState.Reconfiguring);
            Replicas.Concat(Sentinels).ToList().ForEach(other => other.NextHello = other.NextPing = 0);
        }
    }

    private void AddReplica(string replica)
    {
        if (!Replicas.Exists(known => known.Host == replica))
        {
            Replicas.Add(new(replica, RedisServer.Port, Now));
        }
    }

    private void Switch(string master, int masterPort)
    {
        World.Scheduler.Log(sentinel.Process.Name, $"names {master} in epoch {Epoch}");
        var others = Replicas.Append(Master).Select(instance => instance.Host).Where(other => other != master).ToList();
        Replicas.Clear();
        others.ForEach(AddReplica);
        Master = new(master, masterPort, Now) { LastInfo = Master.LastInfo };
        (Selected, _state, IsForced, _lastAttempt) = (null, FailoverState.None, false, null);
    }

    private void StartFailover(FailoverState state)
    {
        (_failoverEpoch, IsForced) = (++sentinel.CurrentEpoch, state == FailoverState.Selecting);
        _lastAttempt = Now + World.Scheduler.Between(0, 1000);
        Enter(state);
    }

    private void Enter(FailoverState state)
    {
        World.Scheduler.Log(sentinel.Process.Name, $"failover of epoch {_failoverEpoch}: {state} {Selected?.Host}");
        (_state, _stateSince) = (state, Now);
        (Selected, IsForced) = state == FailoverState.None ? (null, false) : (Selected, IsForced);
    }

    private bool Vote(string candidate, long epoch)
    {
        sentinel.CurrentEpoch = Math.Max(sentinel.CurrentEpoch, epoch);
        if (_vote.Epoch < epoch && sentinel.CurrentEpoch == epoch)
        {
            _vote = (candidate, epoch);
            _lastAttempt = candidate == sentinel.Id ? _lastAttempt : Now + World.Scheduler.Between(0, 1000);
        }

        return _vote == (candidate, epoch);
    }

    private MonitoredInstance? Select() => Replicas
        .Where(replica => replica is { IsDown: false, Server: not null, Priority: > 0 } && Now - replica.LastValidReply <= 5 * PingPeriod
            && Now - replica.LastInfo <= (Master.IsDown ? 5 * PingPeriod : 3 * InfoPeriod))
        .OrderBy(replica => replica.Priority).ThenByDescending(replica => replica.Offset)
        .ThenBy(replica => replica.RunId, StringComparer.Ordinal).FirstOrDefault();

    private void ContinueFailover()
    {
        switch (_state)
        {
            case FailoverState.Electing
                when ReachablePeers.Append(this).Count(voter => voter.Vote(sentinel.Id, _failoverEpoch)) >= Majority:
                Enter(FailoverState.Selecting);
                break;
            case FailoverState.Electing when Now - _stateSince > Math.Min(InfoPeriod, FailoverTimeout):
            case FailoverState.AwaitingPromotion when Now - _stateSince > FailoverTimeout:
                Enter(FailoverState.None);
                break;
            case FailoverState.Selecting:
                Selected = Select();
                Enter(Selected is null ? FailoverState.None : FailoverState.AwaitingPromotion);
                if (Selected?.Server is { } server && server.Users.Allows(User, "slaveof"))
                {
                    server.Process.After(1, () => server.Execute(["REPLICAOF", "NO", "ONE"]));
                }

                break;
            case FailoverState.Reconfiguring when Now - _stateSince > Math.Min(InfoPeriod, FailoverTimeout) || Replicas.TrueForAll(IsDone):
                Switch(Selected!.Host, Selected.Port);
                break;
        }

        bool IsDone(MonitoredInstance replica) =>
            replica == Selected || replica.IsDown || (replica.IsLinked && replica.MasterHost == Selected!.Host);
    }
}

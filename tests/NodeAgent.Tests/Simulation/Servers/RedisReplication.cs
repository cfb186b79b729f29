using System.Text;
using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runtime;

namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Specifies the state of a replica's connection to its master.</summary>
internal enum LinkState
{
    Down,
    Connecting,
    Transferring,
    Up,
}

/// <summary>Represents a master's connection to one of its replicas.</summary>
internal sealed class ReplicaLink(Socket socket, RedisReplication replica, string user, string host)
{
    public Socket Socket => socket;

    public RedisReplication Replica => replica;

    public string User => user;

    public string Host => host;

    public bool IsStreaming { get; set; }

    public bool IsOnline { get; set; }

    public long Acknowledged { get; set; }

    public long LastAcknowledgment { get; set; }

    /// <summary>Gets or sets the time at which the last delayed message leaves the master's output buffer.</summary>
    public long DrainTime { get; set; } = -1;
}

/// <summary>Models both sides of Redis's replication protocol.</summary>
internal sealed class RedisReplication(RedisServer server)
{
    public const int WriteSize = 40;
    private const int PingSize = 14;

    /// <summary>The default of <c>repl-timeout</c>.</summary>
    private const int Timeout = 60_000;

    private static readonly string NoId = new('0', 40);

    private string _previousId = NoId;
    private long _previousEnd = -1;
    private long? _backlogStart;
    private Socket? _master;
    private long _lastMessage;
    private int _ticks;

    /// <summary>Whether the server can ask for a partial resynchronization, which Redis calls having a cached master.</summary>
    private bool _canResume;

    public string Id { get; private set; } = server.Node.World.Scheduler.CreateId();

    public long Offset { get; private set; }

    public string? MasterHost { get; private set; }

    public int MasterPort { get; private set; }

    public LinkState State { get; private set; }

    /// <summary>Gets a value indicating whether the server is a replica that knows its offset in a master's stream.</summary>
    public bool HasSynchronized => _canResume && _backlogStart is not null;

    public List<ReplicaLink> Replicas { get; } = [];

    public bool IsMaster => MasterHost is null;

    public long ReplicaOffset => _canResume ? Offset : 1;

    private Scheduler Scheduler => server.Node.World.Scheduler;

    private long Now => Scheduler.Now;

    public Dataset CreateSnapshot() =>
        (IsMaster ? _backlogStart is not null : _canResume) ? new(server.Data, Id, Offset) : new(server.Data);

    /// <summary>Restores the position that a snapshot has. After loading an AOF, the server has a new ID and the offset 0.</summary>
    public void Restore(Dataset loaded)
    {
        if (loaded.ReplicationId is not { } id)
        {
            return;
        }

        Offset = loaded.Offset;
        if (IsMaster)
        {
            (_previousId, _previousEnd, _backlogStart) = (id, Offset, Offset);
        }
        else
        {
            (Id, _canResume) = (id, true);
        }
    }

    public void Follow(string host, int port)
    {
        Scheduler.Log(server.Process.Name, $"follows {host}:{port}");
        _canResume |= IsMaster && !server.IsLoading;
        Disconnect();
        (MasterHost, MasterPort) = (host, port);
        Connect();
    }

    public void Promote()
    {
        if (!IsMaster)
        {
            Disconnect();
            (MasterHost, _canResume) = (null, false);
            (_previousId, _previousEnd, Id) = (Id, Offset, Scheduler.CreateId());
            DropReplicas(_ => true);
            server.OnPromoted();
        }
    }

    /// <summary>Appends to the replication stream. Until its first replica connects, a master has no stream.</summary>
    public void Feed(int size)
    {
        Offset += _backlogStart is not null ? size : server.Node.World.Options.IsRedis7 ? 0 : 1;
        Forward();
    }

    public int DropReplicas(Func<ReplicaLink, bool> predicate)
    {
        var dropped = Replicas.Where(predicate).ToList();
        dropped.ForEach(link => link.Socket.Close());
        return Replicas.RemoveAll(dropped.Contains);
    }

    /// <summary>Replaces a link that is up. Redis doesn't count an attempt to connect as a client.</summary>
    public void Reconnect()
    {
        if (State == LinkState.Up)
        {
            Disconnect();
            Connect();
        }
    }

    /// <summary>Asks the replicas to acknowledge their offsets at once, as <c>REPLCONF GETACK</c> does.</summary>
    public void RequestAcknowledgments() => Replicas.ForEach(link => Send(link, link.Replica.Acknowledge));

    /// <summary>Performs the work that Redis does once per second.</summary>
    public void Tick()
    {
        if (State != LinkState.Down && Now - _lastMessage > Timeout)
        {
            Disconnect();
        }

        Connect();
        Acknowledge();
        if (Replicas.Count > 0)
        {
            DropReplicas(link => link.IsOnline && Now - link.LastAcknowledgment > Timeout);
            if (++_ticks % server.Get("repl-ping-replica-period", 10) == 0 && IsMaster)
            {
                Feed(PingSize);
            }
        }
    }

    public void Describe(StringBuilder text)
    {
        if (IsMaster)
        {
            text.Append("role:master\r\n");
        }
        else
        {
            var isUp = State == LinkState.Up;
            text.Append($"role:slave\r\nmaster_host:{MasterHost}\r\nmaster_port:{MasterPort}\r\n")
                .Append($"master_link_status:{(isUp ? "up" : "down")}\r\n")
                .Append($"master_last_io_seconds_ago:{(isUp ? (Now - _lastMessage) / 1000 : -1)}\r\n")
                .Append($"master_sync_in_progress:{(State == LinkState.Transferring ? 1 : 0)}\r\n")
                .Append($"slave_repl_offset:{ReplicaOffset}\r\nslave_priority:{server.Priority}\r\n");
        }

        text.Append($"connected_slaves:{Replicas.Count}\r\n");
        foreach (var (index, link) in Replicas.Index())
        {
            text.Append($"slave{index}:ip={link.Host},port={RedisServer.Port},state={(link.IsOnline ? "online" : "wait_bgsave")}")
                .Append($",offset={link.Acknowledged},lag={(Now - link.LastAcknowledgment) / 1000}\r\n");
        }

        text.Append($"master_replid:{Id}\r\nmaster_replid2:{_previousId}\r\nmaster_repl_offset:{Offset}\r\n")
            .Append($"second_repl_offset:{(_previousEnd < 0 ? -1 : _previousEnd + 1)}\r\n")
            .Append($"repl_backlog_active:{(_backlogStart is null ? 0 : 1)}\r\n");
    }

    private void Connect()
    {
        if (State != LinkState.Down || MasterHost is null || server.IsLoading || MasterPort != RedisServer.Port
            || server.Node.World.Network.Reach(server.Node, MasterHost)?.Server is not RedisServer { Process.IsAlive: true } master)
        {
            return;
        }

        var socket = _master = Socket.Connect(server.Node, server.Process, master.Node, master.Process);
        (State, _lastMessage) = (LinkState.Connecting, Now);
        socket.Closed = () =>
        {
            var wasUp = State == LinkState.Up;
            Disconnect();
            if (wasUp)
            {
                Connect();
            }
        };
        var link = new ReplicaLink(socket.Peer, this, server.Get("masteruser", "default"), server.AnnouncedHost);
        var (password, id, offset) = (server.Get("masterauth"), _canResume ? Id : null, Offset);
        socket.Send(() => master.Replication.Synchronize(link, password, id, offset));
    }

    private void Disconnect()
    {
        _master?.Close();
        (_master, State) = (null, LinkState.Down);
    }

    private void Acknowledge()
    {
        if (State == LinkState.Up && _master is { } socket)
        {
            var offset = Offset;
            socket.Send(() => (socket.Peer.Node.Server as RedisServer)?.Replication.OnAcknowledged(socket.Peer, offset));
        }
    }

    private void OnAcknowledged(Socket socket, long offset)
    {
        if (Replicas.Find(link => link.Socket == socket) is { } link)
        {
            (link.Acknowledged, link.LastAcknowledgment, link.IsOnline) = (offset, Now, true);
            server.ContinueShutdown();
        }
    }

    /// <summary>Handles a replica's <c>AUTH</c> and <c>PSYNC</c>.</summary>
    private void Synchronize(ReplicaLink link, string password, string? id, long offset)
    {
        if (server.IsLoading || !server.Users.Accepts(link.User, password) || !server.Users.Allows(link.User, "psync")
            || (!IsMaster && State != LinkState.Up) || server.Storage.RejectsWrites)
        {
            link.Socket.Close();
            return;
        }

        link.Socket.Closed = () => Replicas.Remove(link);
        link.LastAcknowledgment = Now;
        Replicas.Add(link);
        if ((id == Id || (id == _previousId && offset <= _previousEnd)) && offset >= _backlogStart && offset <= Offset
            && Offset - offset <= server.Node.World.Options.BacklogSize)
        {
            var current = Id;
            link.IsOnline = link.IsStreaming = true;
            link.Socket.Send(() => link.Replica.Resume(current));
            Stream(link);
            return;
        }

        server.OnFullSynchronization();
        if (_backlogStart is null)
        {
            (Id, _previousId, _previousEnd, _backlogStart) = (Scheduler.CreateId(), NoId, -1, Offset);
        }

        server.Process.After(server.Get("repl-diskless-sync-delay", 5) * 1000, () =>
        {
            var snapshot = new Dataset(server.Data, Id, Offset);
            link.Socket.Send(() => link.Replica.State = LinkState.Transferring);
            server.Process.After(server.Node.World.Options.TransferTime, () =>
            {
                link.IsStreaming = true;
                Send(link, () => link.Replica.Load(snapshot));
                Stream(link);
            });
        });
    }

    private void Resume(string id)
    {
        Scheduler.Log(server.Process.Name, $"resumes replication at offset {Offset}");
        if (id != Id)
        {
            (_previousId, _previousEnd, Id) = (Id, Offset, id);
            DropReplicas(_ => true);
        }

        _backlogStart ??= Offset;
        State = LinkState.Up;
    }

    /// <summary>Replaces the data with a master's snapshot. The server receives the rest of the stream after it has loaded it.</summary>
    private void Load(Dataset snapshot)
    {
        if (server.Node.Disk.Save(RedisStorage.SnapshotPath, snapshot) is null)
        {
            Disconnect();
            return;
        }

        Scheduler.Log(server.Process.Name, $"replaces {server.Data} with {snapshot.Data} in a full synchronization");
        server.Storage.CloseAof();
        DropReplicas(_ => true);
        _canResume = false;
        var socket = _master!;
        server.Load(snapshot.Data, () =>
        {
            (Id, Offset, _backlogStart, _canResume) = (snapshot.ReplicationId!, snapshot.Offset, snapshot.Offset, true);
            (_previousId, _previousEnd, _lastMessage) = (NoId, -1, Now);
            State = _master == socket ? LinkState.Up : State;
            if (server.Storage.IsAofOn)
            {
                server.Storage.Rewrite();
            }

            Acknowledge();
        });
    }

    private void Forward()
    {
        foreach (var link in Replicas)
        {
            if (link.IsStreaming)
            {
                Stream(link);
            }
        }
    }

    private void Stream(ReplicaLink link)
    {
        var (data, offset) = (server.Data, Offset);
        Send(link, () => link.Replica.Apply(link.Socket.Peer, data, offset));
    }

    /// <summary>Sends a message, which waits in the master's memory if the replica lags.</summary>
    private void Send(ReplicaLink link, Action message)
    {
        var lag = link.Socket.Peer.Node.ReplicationLag;
        if (lag == 0 && link.DrainTime < 0)
        {
            link.Socket.Send(message);
            return;
        }

        link.DrainTime = Math.Max(link.DrainTime, Now + lag);
        server.Process.After(link.DrainTime - Now, () => link.Socket.Send(message));
    }

    private void Apply(Socket socket, Write? data, long offset)
    {
        if (server.IsLoading)
        {
            server.AfterLoading(() => Apply(socket, data, offset));
        }
        else if (socket == _master && data != server.Data && server.Storage.HasWriteFailed)
        {
            server.Crash("Replica was unable to write command to disk.");
        }
        else if (socket == _master)
        {
            (Offset, _lastMessage) = (offset, Now);
            server.Store(data);
            Forward();
        }
    }
}

using RaftNode.Persistence.Rdb;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Joining;
using RaftNode.Raft.Wal;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using Simulation.Checkers;
using Simulation.Disks;
using Simulation.World;

namespace Simulation.Nodes;

/// <summary>
/// A simulated host that runs a server and has its own disk and clock. When a node is replaced, the new node can reuse the same host.
/// </summary>
internal sealed class SimulatedNode
{
    /// <summary>The simulated time between two event loop iterations of a busy server.</summary>
    private static readonly TimeSpan IterationTime = TimeSpan.FromMicroseconds(100);

    /// <summary>The number of consecutive interrupted event loop iterations that is treated as a livelock.</summary>
    private const int MaxCutShort = 20;

    private readonly Simulator _simulator;
    private readonly Queue<RaftMessage> _unread = new();
    private readonly List<SimulatedSocket> _backlog = [];
    private SimulatedMachine? _machine;
    private RedisServer? _server;
    private TimeSpan? _nextIteration;
    private int _cutShort;
    private long _seenCommit;
    private long _ledTerm;
    private long _repairedAt;
    private LogPosition _seenState;

    public SimulatedNode(Simulator simulator, int number)
    {
        _simulator = simulator;
        Number = number;
        Clock = new SimulatedClock(simulator.Scheduler) { Rate = 0.98 + (simulator.Random.NextDouble() * 0.04) };
    }

    public int Number { get; }

    public string Name => $"node{Number}";

    /// <summary>Gets the address that clients connect to. It is an IP address so that no DNS lookup is needed.</summary>
    public string ClientAddress => $"10.0.0.{Number}:6000";

    public SimulatedClock Clock { get; }

    public FaultyDisk Disk { get; private set; } = new();

    /// <summary>Gets the Raft node ID, which survives crashes, or 0 if this host hasn't joined the group.</summary>
    public ulong Id { get; private set; }

    public bool IsUp => _server is not null;

    /// <summary>Gets a value indicating whether the node is down and can be restarted.</summary>
    public bool CanStart => this is { IsUp: false, IsLost: false, Id: not 0 };

    public bool IsPaused => _machine is { IsPaused: true };

    public bool IsRunning => IsUp && !IsPaused;

    /// <summary>Gets a value indicating whether the node has disk corruption that it hasn't repaired yet.</summary>
    public bool IsDamaged { get; private set; }

    /// <summary>Gets a value indicating whether the node's disk is so badly corrupted that the server refuses to start.</summary>
    public bool IsLost { get; private set; }

    /// <summary>Gets or sets a value indicating whether a disk fault was injected, in which case the server is allowed to exit.</summary>
    public bool HasDiskFault { get; set; }

    public RaftLifecycle? Group => _server?.Raft;

    public RaftCore? Core => Group?.Node?.Core;

    public bool IsLeader => IsRunning && Group is { Node.Leadership: not null };

    /// <summary>Sets the maximum latency of a disk write.</summary>
    public TimeSpan MaxWriteLatency
    {
        set
        {
            if (_machine is { } machine)
            {
                machine.MaxWriteLatency = value;
            }
        }
    }

    public void Start()
    {
        var machine = _machine = new SimulatedMachine(_simulator.Scheduler, _simulator.Random, Clock, Disk, _simulator.MachineContext);
        RedisServer? server = null;
        _nextIteration = null;
        _seenCommit = 0;
        _ledTerm = 0;
        _seenState = default;
        try
        {
            server = RedisServer.Create(Setup(), machine, _simulator.CreateLogger(this));
            server.Context.Tracking.Table.MaxKeys = _simulator.MachineContext.Tuning.TrackedKeys;
            server.Open();
            machine.IsSnapshotUndecided = () => server.Raft.Node is { Snapshots.IsAwaitingCommit: true };
            _server = server;
            _simulator.Trace($"{Name} starts");
            Wake(machine);
        }
        catch (Exception error) when (IsExpected(error))
        {
            _simulator.Trace($"{Name} fails to start: {error.Message}");
            machine.TurnOff(0);
            server?.Abandon();
            Disk.Kill();
            _machine = null;
            if (error is LogException or RdbException)
            {
                IsLost = true;
            }
        }
    }

    /// <summary>Restarts the node if it is down and can be restarted.</summary>
    public void Restart()
    {
        if (CanStart)
        {
            Start();
        }
    }

    /// <summary>Simulates a power failure or a killed process.</summary>
    public void Crash(bool losesPower)
    {
        if (_machine is not { } machine || _server is not { } server)
        {
            return;
        }

        machine.TurnOff(_simulator.Random.Next(4) == 0 ? _simulator.Random.Next(6) : 0);
        Leave(server);
        if (losesPower)
        {
            Disk.CutPower(_simulator.Random, _simulator.Random.Next(4) / 3.0);
        }
        else
        {
            Disk.Kill();
        }
    }

    public void Pause()
    {
        if (_machine is { } machine)
        {
            machine.IsPaused = true;
        }
    }

    public void Resume()
    {
        if (_machine is not { IsPaused: true } machine)
        {
            return;
        }

        machine.IsPaused = false;
        while (_unread.TryDequeue(out var message))
        {
            machine.Inbox?.OnMessage(message);
        }

        _backlog.ForEach(Admit);
        _backlog.Clear();
        Wake(machine);
    }

    /// <summary>Replaces the host with a new one that has the same address and an empty disk.</summary>
    public void Replace()
    {
        Crash(losesPower: false);
        Disk = new FaultyDisk();
        Id = 0;
        HasDiskFault = false;
        IsDamaged = false;
        IsLost = false;
    }

    /// <summary>Kills the process and replaces its disk with an older copy.</summary>
    public void Restore(FaultyDisk copy)
    {
        var last = Core!.Last.Index;
        Crash(losesPower: false);
        _simulator.Trace($"the disk of {Name} is restored from a copy");
        Disk = copy;
        Damage();
        _repairedAt = Math.Max(_repairedAt, last);
    }

    /// <summary>Marks the node's disk as corrupted until the node catches up with the current commit index.</summary>
    public void Damage()
    {
        IsDamaged = true;
        _repairedAt = _simulator.Logs.Committed;
    }

    /// <summary>Joins the server to the Raft group with the identity that the leader assigned.</summary>
    public void Enter(JoinReply joined)
    {
        Id = joined.Id;
        try
        {
            _server!.Raft.Join(joined);
            Wake(_machine!);
        }
        catch (Exception error) when (IsExpected(error))
        {
            Exit(error);
        }
    }

    /// <summary>Sets the node ID that was assigned when the group was bootstrapped.</summary>
    public void SetId(ulong id) => Id = id;

    public void Receive(RaftMessage message)
    {
        if (message.To != Id || _machine is not { } machine)
        {
            return;
        }

        if (machine.IsPaused)
        {
            _unread.Enqueue(message);
            return;
        }

        machine.Inbox?.OnMessage(message);
        Wake(machine);
    }

    /// <summary>Notifies the server that a peer is unreachable.</summary>
    public void OnPeerUnreachable(ulong id)
    {
        if (IsRunning)
        {
            _machine!.Inbox?.OnUnreachable(id);
        }
    }

    /// <summary>Notifies the server that a peer's process has exited.</summary>
    public void OnPeerDown(ulong id)
    {
        if (IsRunning)
        {
            _machine!.Inbox?.OnExited(id);
        }
    }

    /// <summary>Accepts a client connection.</summary>
    /// <returns><see langword="false"/> if the server is down.</returns>
    public bool TryAdmit(SimulatedSocket socket)
    {
        if (IsPaused)
        {
            _backlog.Add(socket);
        }
        else if (IsUp)
        {
            Admit(socket);
        }

        return IsUp;
    }

    /// <summary>Determines whether the specified machine is the one currently running on this host.</summary>
    public bool Has(SimulatedMachine machine) => machine == _machine;

    /// <summary>Wakes the server's event loop.</summary>
    public void Wake() => Wake(_machine);

    public void Wake(SimulatedMachine? machine)
    {
        if (machine is not null && machine == _machine && _server is not null)
        {
            Schedule(machine, IterationTime);
        }
    }

    public override string ToString() => Core is { } core
        ? $"{Name}: ID {Id}, {core.Role} of {core.Leader} in {core.Term}, last {core.Last}, start {core.LogStart}, "
            + $"commit {core.Commit}, executed {Group!.Node!.Execution.Position}, "
            + $"on disk {core.PersistedIndex}, members {core.Members}{(IsPaused ? ", paused" : "")}"
            + $"{(core.IsRepairing ? ", repairing" : "")}{(IsDamaged ? ", damaged" : "")}"
            + $"{(Group.Node.Execution.IsLoading ? ", loading" : "")}"
            + $"{(core.IsLoading ? ", installing" : "")}{(IsLeader ? ", serving" : "")}"
        : $"{Name}: ID {Id}, {(IsUp ? $"{Group!.Phase}" : "down")}{(IsDamaged ? ", damaged" : "")}";

    private void Admit(SimulatedSocket socket)
    {
        _server!.Admit(socket);
        Wake(_machine!);
    }

    private void Schedule(SimulatedMachine machine, TimeSpan delay)
    {
        var at = _simulator.Scheduler.Now + delay;
        if (_nextIteration <= at)
        {
            return;
        }

        _nextIteration = at;
        machine.Schedule(delay, () =>
        {
            if (_nextIteration == at)
            {
                _nextIteration = null;
                RunIteration(machine);
            }
        });
    }

    private void RunIteration(SimulatedMachine machine)
    {
        if (_server is not { } server || machine != _machine)
        {
            return;
        }

        try
        {
            server.RunOnce();
        }
        catch (Exception error) when (IsExpected(error))
        {
            Exit(error);
            return;
        }

        _cutShort = server.IsCutShort ? _cutShort + 1 : 0;
        ViolationException.Require(_cutShort < MaxCutShort, "I7", $"{Name} is livelocked, repeatedly releasing and blocking clients");
        ViolationException.Require(
            server.MillisecondsToWait == 0 || server.Raft.Node is not { } active || active.Core.TakeEffects().IsEmpty,
            "I7",
            $"{Name} is going idle with pending messages or log writes");
        Observe(server);
        _simulator.MachineContext.Mutant.AfterIteration(server.Context);
        var wait = machine.Poller.HasReady ? 0 : server.MillisecondsToWait;
        Schedule(machine, wait == 0 ? IterationTime : TimeSpan.FromMilliseconds(wait));
    }

    private void Observe(RedisServer server)
    {
        if (server.Raft.Node is not { } active)
        {
            return;
        }

        var core = active.Core;
        if (core.Role == RaftRole.Leader && core.Term != _ledTerm)
        {
            _ledTerm = core.Term;
            _simulator.Leaders.OnElected(core.Term, Id);
            _simulator.Logs.OnElected(core);
        }

        for (; _seenCommit < core.Commit; _seenCommit++)
        {
            if (core.GetPosition(_seenCommit + 1) is { } position)
            {
                _simulator.Logs.OnCommit(Id, core.Term, position);
            }
        }

        if (active is { Execution.IsLoading: false, Leadership: not { HasUnproposed: true } }
            && active.Execution.Position is var executed && executed != _seenState && core.Has(executed))
        {
            _seenState = executed;
            _simulator.States.Record(Id, executed, StateChecker.ComputeDigest(server.Context));
        }

        if (IsDamaged && core is { IsRepairing: false, Leader: not 0 } && core.Commit >= _repairedAt)
        {
            IsDamaged = false;
            _simulator.Trace($"{Name} has repaired its data");
        }
    }

    /// <summary>Simulates the process exiting because of a disk failure.</summary>
    private void Exit(Exception error)
    {
        _simulator.Trace($"{Name} exits: {error.Message}");
        var server = _server!;
        _machine!.TurnOff(0);
        Leave(server);
        Disk.Kill();
    }

    private void Leave(RedisServer server)
    {
        server.Abandon();
        _server = null;
        _machine = null;
        _unread.Clear();
        _backlog.Clear();
        _simulator.Clients.OnNodeDown(this);
    }

    /// <summary>Determines whether an exception is an expected fatal error caused by an injected disk fault.</summary>
    private bool IsExpected(Exception error) => (HasDiskFault || IsDamaged) && error is IOException or LogException or RdbException;

    private ServerSetup Setup()
    {
        var setup = ServerSetup.Read(CommandLine.Empty);
        var group = setup.Configuration.Raft;
        group.IsEnabled = true;
        group.Address = $"{Name}:7000";
        group.ClientAddress = ClientAddress;
        group.Secret = "secret";
        var tuning = _simulator.MachineContext.Tuning;
        group.SnapshotLogBytes = tuning.SnapshotLogBytes;
        group.CachedLogBytes = tuning.CachedLogBytes;
        group.ElectionMilliseconds = tuning.ElectionMilliseconds;
        group.HeartbeatMilliseconds = tuning.ElectionMilliseconds / 5;
        group.HasQuorumReads = tuning.HasQuorumReads;
        group.IsProxy = tuning.IsProxy;
        group.ProxyMilliseconds = tuning.ProxyMilliseconds;
        group.LargeRequestBytes = tuning.LongRequestBytes;
        group.ChunkBytes = tuning.ChunkBytes;
        group.ChunksInFlightBytes = tuning.ChunksInFlightBytes;
        group.Retries = tuning.Retries;
        group.LeasePenalty = tuning.LeasePenalty;
        setup.Configuration.Server.Port = 0;

        // Disable busy-waiting, because simulated time doesn't advance while a server is running.
        setup.Configuration.Server.BusyWaitMicroseconds = 0;
        return setup;
    }
}

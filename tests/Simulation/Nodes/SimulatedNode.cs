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

/// <summary>A place where a server runs, with its disk and its clock: one member after the other may be there.</summary>
internal sealed class SimulatedNode
{
    /// <summary>Between two rounds of a server that has something to do.</summary>
    private static readonly TimeSpan RoundTime = TimeSpan.FromMicroseconds(100);

    /// <summary>So many rounds in a row that were cut short go in circles.</summary>
    private const int MaxCutShort = 20;

    private readonly Life _life;
    private readonly Queue<RaftMessage> _unread = new();
    private readonly List<SimulatedSocket> _unlet = [];
    private SimulatedMachine? _machine;
    private RedisServer? _server;
    private TimeSpan? _nextRound;
    private int _cutShort;
    private long _seenCommit;
    private long _ledTerm;
    private long _wholeAt;
    private LogPosition _seenState;

    public SimulatedNode(Life life, int number)
    {
        _life = life;
        Number = number;
        Clock = new SimulatedClock(life.Agenda) { Rate = 0.98 + (life.Random.NextDouble() * 0.04) };
    }

    public int Number { get; }

    public string Name => $"node{Number}";

    /// <summary>The address for clients. It is a number, so that nobody has to be asked for it.</summary>
    public string ClientAddress => $"10.0.0.{Number}:6000";

    public SimulatedClock Clock { get; }

    public FaultyDisk Disk { get; private set; } = new();

    /// <summary>The member that is there, or was there before a crash; 0 for none.</summary>
    public ulong Id { get; private set; }

    public bool IsUp => _server is not null;

    /// <summary>Whether it is a member that is down, and can be started again.</summary>
    public bool MayStart => this is { IsUp: false, IsLost: false, Id: not 0 };

    public bool IsPaused => _machine is { IsPaused: true };

    public bool IsRunning => IsUp && !IsPaused;

    /// <summary>Whether its disk decayed, and it has not repaired that yet.</summary>
    public bool IsDamaged { get; private set; }

    /// <summary>Whether its disk has lost so much that it refuses to start.</summary>
    public bool IsLost { get; private set; }

    /// <summary>Whether the disk fails it, so that it may end.</summary>
    public bool HasDiskFault { get; set; }

    public GroupLifecycle? Group => _server?.Group;

    public RaftMember? Core => Group?.Node?.Core;

    public bool IsLeader => IsRunning && Group is { Node.Lead: not null };

    /// <summary>The longest time that a write takes.</summary>
    public TimeSpan SlowestWrite
    {
        set
        {
            if (_machine is { } machine)
            {
                machine.SlowestWrite = value;
            }
        }
    }

    public void Start()
    {
        var machine = _machine = new SimulatedMachine(_life.Agenda, _life.Random, Clock, Disk, _life.Machinery);
        RedisServer? server = null;
        _nextRound = null;
        _seenCommit = 0;
        _ledTerm = 0;
        _seenState = default;
        try
        {
            server = RedisServer.Create(Setup(), machine, _life.LoggerOf(this));
            server.Context.Tracking.Table.MaxKeys = _life.Machinery.Tuning.TrackedKeys;
            server.Open();
            machine.IsSnapshotUndecided = () => server.Group.Node is { Snapshots.IsUndecided: true };
            _server = server;
            _life.Trace($"{Name} starts");
            Wake(machine);
        }
        catch (Exception problem) when (IsExpected(problem))
        {
            _life.Trace($"{Name} does not start: {problem.Message}");
            machine.TurnOff(0);
            server?.Abandon();
            Disk.Kill();
            _machine = null;
            if (problem is LogException or RdbException)
            {
                IsLost = true;
            }
        }
    }

    /// <summary>Starts it if it is a member that is down.</summary>
    public void StartAgain()
    {
        if (MayStart)
        {
            Start();
        }
    }

    /// <summary>The power is cut, or the process killed.</summary>
    public void Crash(bool losesPower)
    {
        if (_machine is not { } machine || _server is not { } server)
        {
            return;
        }

        machine.TurnOff(_life.Random.Next(4) == 0 ? _life.Random.Next(6) : 0);
        Leave(server);
        if (losesPower)
        {
            Disk.CutPower(_life.Random, _life.Random.Next(4) / 3.0);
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
            machine.Inbox?.Received(message);
        }

        _unlet.ForEach(Admit);
        _unlet.Clear();
        Wake(machine);
    }

    /// <summary>Another machine at the same address, with an empty disk.</summary>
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
        _life.Trace($"the disk of {Name} is restored from a copy");
        Disk = copy;
        Damage();
        _wholeAt = Math.Max(_wholeAt, last);
    }

    /// <summary>Its disk has lost something, or all.</summary>
    public void Damage()
    {
        IsDamaged = true;
        _wholeAt = _life.Logs.Committed;
    }

    /// <summary>Makes the server the member that a group has taken in.</summary>
    public void Enter(Joined joined)
    {
        Id = joined.Id;
        try
        {
            _server!.Group.Enter(joined);
            Wake(_machine!);
        }
        catch (Exception problem) when (IsExpected(problem))
        {
            End(problem);
        }
    }

    /// <summary>The member that it was made when the group was founded.</summary>
    public void IsFounded(ulong id) => Id = id;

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

        machine.Inbox?.Received(message);
        Wake(machine);
    }

    /// <summary>Messages to a member are lost.</summary>
    public void Unreachable(ulong id)
    {
        if (IsRunning)
        {
            _machine!.Inbox?.Unreachable(id);
        }
    }

    /// <summary>The process of a member has ended.</summary>
    public void Gone(ulong id)
    {
        if (IsRunning)
        {
            _machine!.Inbox?.Gone(id);
        }
    }

    /// <summary>Lets a client in.</summary>
    /// <returns>False when nobody is there.</returns>
    public bool TryAdmit(SimulatedSocket socket)
    {
        if (IsPaused)
        {
            _unlet.Add(socket);
        }
        else if (IsUp)
        {
            Admit(socket);
        }

        return IsUp;
    }

    /// <summary>Whether a machine is the one that runs here now.</summary>
    public bool Has(SimulatedMachine machine) => machine == _machine;

    /// <summary>Something has come for its event loop.</summary>
    public void Wake() => Wake(_machine);

    public void Wake(SimulatedMachine? machine)
    {
        if (machine is not null && machine == _machine && _server is not null)
        {
            Plan(machine, RoundTime);
        }
    }

    public override string ToString() => Core is { } core
        ? $"{Name}: member {Id}, {core.Role} of {core.Leader} in {core.Term}, last {core.Last}, start {core.LogStart}, commit {core.Commit}, executed {Group!.Node!.Execution.Position}, "
            + $"on disk {core.PersistedIndex}, members {core.Members}{(IsPaused ? ", paused" : "")}{(core.IsRepairing ? ", repairing" : "")}{(IsDamaged ? ", damaged" : "")}{(Group.Node.Execution.IsLoading ? ", loading" : "")}{(core.IsLoading ? ", installing" : "")}{(IsLeader ? ", serving" : "")}"
        : $"{Name}: member {Id}, {(IsUp ? $"{Group!.Phase}" : "down")}{(IsDamaged ? ", damaged" : "")}";

    private void Admit(SimulatedSocket socket)
    {
        _server!.Admit(socket);
        Wake(_machine!);
    }

    private void Plan(SimulatedMachine machine, TimeSpan delay)
    {
        var at = _life.Agenda.Now + delay;
        if (_nextRound <= at)
        {
            return;
        }

        _nextRound = at;
        machine.Later(delay, () =>
        {
            if (_nextRound == at)
            {
                _nextRound = null;
                Round(machine);
            }
        });
    }

    private void Round(SimulatedMachine machine)
    {
        if (_server is not { } server || machine != _machine)
        {
            return;
        }

        try
        {
            server.Round();
        }
        catch (Exception problem) when (IsExpected(problem))
        {
            End(problem);
            return;
        }

        _cutShort = server.IsCutShort ? _cutShort + 1 : 0;
        ViolationException.Require(_cutShort < MaxCutShort, "I7", $"{Name} lets clients go and has them wait again, by turns");
        ViolationException.Require(
            server.MillisecondsToWait == 0 || server.Group.Node is not { } active || active.Core.TakeEffects().IsEmpty,
            "I7",
            $"{Name} is to send or to write something, and waits for something else to happen first");
        Observe(server);
        _life.Machinery.Mutant.AfterRound(server.Context);
        var wait = machine.Poller.HasReady ? 0 : server.MillisecondsToWait;
        Plan(machine, wait == 0 ? RoundTime : TimeSpan.FromMilliseconds(wait));
    }

    private void Observe(RedisServer server)
    {
        if (server.Group.Node is not { } active)
        {
            return;
        }

        var core = active.Core;
        if (core.Role == RaftRole.Leader && core.Term != _ledTerm)
        {
            _ledTerm = core.Term;
            _life.Leaders.Leads(core.Term, Id);
            _life.Logs.Leads(core);
        }

        for (; _seenCommit < core.Commit; _seenCommit++)
        {
            if (core.PositionOf(_seenCommit + 1) is { } position)
            {
                _life.Logs.Commits(Id, core.Term, position);
            }
        }

        if (active is { Execution.IsLoading: false, Lead: not { HasUnproposed: true } }
            && active.Execution.Position is var executed && executed != _seenState && core.Has(executed))
        {
            _seenState = executed;
            _life.States.Has(Id, executed, EqualStates.DigestOf(server.Context));
        }

        if (IsDamaged && core is { IsRepairing: false, Leader: not 0 } && core.Commit >= _wholeAt)
        {
            IsDamaged = false;
            _life.Trace($"{Name} is whole again");
        }
    }

    /// <summary>The process ends by itself: its disk fails it.</summary>
    private void End(Exception problem)
    {
        _life.Trace($"{Name} ends: {problem.Message}");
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
        _unlet.Clear();
        _life.Clients.NodeIsGone(this);
    }

    /// <summary>Whether a server may end or not start so: loudly, where its disk has failed it.</summary>
    private bool IsExpected(Exception problem) => (HasDiskFault || IsDamaged) && problem is IOException or LogException or RdbException;

    private ServerSetup Setup()
    {
        var setup = ServerSetup.Read(CommandLine.Empty);
        var group = setup.Configuration.Group;
        group.IsOn = true;
        group.Address = $"{Name}:7000";
        group.ClientAddress = ClientAddress;
        group.Secret = "secret";
        var tuning = _life.Machinery.Tuning;
        group.SnapshotLogBytes = tuning.SnapshotLogBytes;
        group.CachedLogBytes = tuning.CachedLogBytes;
        group.ElectionMilliseconds = tuning.ElectionMilliseconds;
        group.HeartbeatMilliseconds = tuning.ElectionMilliseconds / 5;
        group.HasQuorumReads = tuning.HasQuorumReads;
        group.IsProxy = tuning.IsProxy;
        group.ProxyMilliseconds = tuning.ProxyMilliseconds;
        group.LongRequestBytes = tuning.LongRequestBytes;
        group.ChunkBytes = tuning.ChunkBytes;
        group.ChunksInFlightBytes = tuning.ChunksInFlightBytes;
        group.Retries = tuning.Retries;
        group.LeasePenalty = tuning.LeasePenalty;
        setup.Configuration.Server.Port = 0;

        // The time stands still while a server does something.
        setup.Configuration.Server.BusyWaitMicroseconds = 0;
        return setup;
    }
}

using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Acl;
using RaftNode.Server.Blocking;
using RaftNode.Server.Configuration;
using RaftNode.Server.Data;
using RaftNode.Server.Instrumentation;
using RaftNode.Server.Memory;
using RaftNode.Server.Sessions;
using RaftNode.Server.Tracking;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Core;

/// <summary>The parts of a server that need no feature: its settings, its clients, its data and its clock.</summary>
internal class ServerCore
{
    private readonly TimeProvider? _testClock;

    public ServerCore(ServerConfiguration configuration, IMachine machine, ILogger log)
    {
        Configuration = configuration;
        Machine = machine;
        Log = log;
        _testClock = machine.TestClock;
        DataTime = _testClock ?? Time;
        Memory = new UsedMemory(machine.OwnsProcess);
        Budget = new MemoryBudget(configuration.Server, machine.MemoryBytes);
        Pipelines = new PipelinePermits(Budget);
        Poller = new TlsPoller(machine.Network.CreatePoller());
        Identity = ServerIdentity.Create(DataTime, Configuration.Path);
        Outputs = new Outputs(Settings, Statistics, Errors, log);
        Held = new HeldReplies(Outputs, Time);
        Blocked = new BlockedClients(Outputs, Holds);
        News = new KeyspaceEvents(Settings);
        Tracking = new KeyTracking(News, Sessions, Outputs);
        State = new StoreState(
            new StoreEvents(News, Blocked, Propagation, Statistics, Reclaimer)) { Now = DataTime.GetUtcNow().ToUnixTimeMilliseconds() };
        ReadTestClock();
        Databases = [.. Enumerable.Range(0, Settings.Databases).Select(number => new Keyspace(State, number))];
        Expiry = new ExpiryCycle(Databases);
        Snapshots = new SnapshotTaker(State, Databases, Configuration.Rdb, Time, Poller.Wake, machine.SnapshotThread);
        Context = new CommandContext(State, Databases, Configuration.Store, Propagation, new CommandHost(News, Blocked, Outputs, State))
        {
            Random = machine.CreateRandom(),
            ErrorCounts = Errors,
        };
        Denials = new DenialLog(Configuration.Users, State);
        Authentication = new Authentication(Users, Denials, Configuration.Users);
        Spans = new CommandSpans(Configuration.Spans, Time);
        Latency = new LatencyMonitor(Configuration.Latency);
        Meter = new CommandMeter(Configuration.Slow, Configuration.Latency, Latency, Statistics, Spans);
    }

    public ServerConfiguration Configuration { get; }

    public ServerSettings Settings => Configuration.Server;

    public IMachine Machine { get; }

    public TimeProvider Time => Machine.Time;

    /// <summary>The clock by which keys expire and blocking commands time out.</summary>
    public TimeProvider DataTime { get; }

    public ILogger Log { get; }

    public IPoller Poller { get; }

    public ServerIdentity Identity { get; }

    public ServerStatistics Statistics { get; } = new();

    /// <summary>The errors sent to clients, by their code.</summary>
    public ErrorCounts Errors { get; } = new();

    public SessionTable Sessions { get; } = new();

    /// <summary>The replies and messages that clients are to be sent.</summary>
    public Outputs Outputs { get; }

    /// <summary>The replies that clients are not to be sent yet.</summary>
    public HeldReplies Held { get; }

    /// <summary>Holds and resumes the requests of clients.</summary>
    public ClientHolds Holds { get; } = new();

    /// <summary>The clients that wait for keys, or for a time.</summary>
    public BlockedClients Blocked { get; }

    public UserTable Users { get; } = new();

    public DenialLog Denials { get; }

    public Authentication Authentication { get; }

    public StoreState State { get; }

    public IReadOnlyList<Keyspace> Databases { get; }

    /// <summary>The events of keys.</summary>
    public KeyspaceEvents News { get; }

    /// <summary>The keys that clients cache.</summary>
    public KeyTracking Tracking { get; }

    /// <summary>The changes of commands, for logs.</summary>
    public Propagation Propagation { get; } = new();

    public ExpiryCycle Expiry { get; }

    public SnapshotTaker Snapshots { get; }

    public UsedMemory Memory { get; }

    public MemoryBudget Budget { get; }

    public PipelinePermits Pipelines { get; }

    public Reclaimer Reclaimer { get; } = new();

    /// <summary>The context of the command that runs.</summary>
    public CommandContext Context { get; }

    public CommandSpans Spans { get; }

    public LatencyMonitor Latency { get; }

    public CommandMeter Meter { get; }

    /// <summary>Whether DEBUG PAUSE-CRON has stopped the periodic work.</summary>
    public bool AreTicksPaused { get; set; }

    /// <summary>Whether the server has ended: nothing more is executed.</summary>
    public bool IsOver { get; set; }

    /// <summary>Reads the clock that a test holds, if any. The test may move it within a round, just before it sends a request.</summary>
    public void ReadTestClock()
    {
        if (_testClock is not null)
        {
            State.Now = Math.Max(State.Now, _testClock.GetUtcNow().ToUnixTimeMilliseconds());
            State.MachineNow = Time.GetUtcNow().ToUnixTimeMilliseconds();
        }
    }
}

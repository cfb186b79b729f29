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

/// <summary>Holds the server components that don't depend on any feature: the settings, the clients, the data and the clock.</summary>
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
        Outputs = new OutputBuffers(Settings, Statistics, Errors, log);
        Held = new HeldReplies(Outputs, Time);
        Blocked = new BlockedClients(Outputs, Holds);
        KeyspaceEvents = new KeyspaceEvents(Settings);
        Tracking = new KeyTracking(KeyspaceEvents, Sessions, Outputs);
        State = new StoreState(
            new StoreEvents(
                KeyspaceEvents, Blocked, Propagation, Statistics, Reclaimer)) { Now = DataTime.GetUtcNow().ToUnixTimeMilliseconds() };
        ReadTestClock();
        Databases = [.. Enumerable.Range(0, Settings.Databases).Select(number => new Keyspace(State, number))];
        Expiry = new ExpiryCycle(Databases);
        Snapshots = new SnapshotRunner(State, Databases, Configuration.Rdb, Time, Poller.Wake, machine.SnapshotThread);
        Context = new CommandContext(
            State, Databases, Configuration.Store, Propagation, new CommandHost(KeyspaceEvents, Blocked, Outputs, State))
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

    /// <summary>Gets the clock that is used for key expiration and blocking command timeouts.</summary>
    public TimeProvider DataTime { get; }

    public ILogger Log { get; }

    public IPoller Poller { get; }

    public ServerIdentity Identity { get; }

    public ServerStatistics Statistics { get; } = new();

    /// <summary>Gets the number of errors sent to clients, by error code.</summary>
    public ErrorCounts Errors { get; } = new();

    public SessionTable Sessions { get; } = new();

    /// <summary>Gets the replies and push messages that are waiting to be sent to clients.</summary>
    public OutputBuffers Outputs { get; }

    /// <summary>Gets the replies that are held back until the Raft group commits the data that they depend on.</summary>
    public HeldReplies Held { get; }

    /// <summary>Gets the component that suspends and resumes request processing for clients.</summary>
    public ClientHolds Holds { get; } = new();

    /// <summary>Gets the clients that are waiting in a blocking command.</summary>
    public BlockedClients Blocked { get; }

    public UserTable Users { get; } = new();

    public DenialLog Denials { get; }

    public Authentication Authentication { get; }

    public StoreState State { get; }

    public IReadOnlyList<Keyspace> Databases { get; }

    /// <summary>Gets the dispatcher for keyspace events.</summary>
    public KeyspaceEvents KeyspaceEvents { get; }

    /// <summary>Gets the key tracking state for client-side caching.</summary>
    public KeyTracking Tracking { get; }

    /// <summary>Gets the component that propagates the changes made by commands to the logs.</summary>
    public Propagation Propagation { get; } = new();

    public ExpiryCycle Expiry { get; }

    public SnapshotRunner Snapshots { get; }

    public UsedMemory Memory { get; }

    public MemoryBudget Budget { get; }

    public PipelinePermits Pipelines { get; }

    public Reclaimer Reclaimer { get; } = new();

    /// <summary>Gets the context of the currently executing command.</summary>
    public CommandContext Context { get; }

    public CommandSpans Spans { get; }

    public LatencyMonitor Latency { get; }

    public CommandMeter Meter { get; }

    /// <summary>Gets or sets a value indicating whether DEBUG PAUSE-CRON has paused the periodic tasks.</summary>
    public bool AreTicksPaused { get; set; }

    /// <summary>Gets or sets a value indicating whether the server has shut down. No commands are executed after shutdown.</summary>
    public bool IsStopped { get; set; }

    /// <summary>
    /// Updates the current time from the test clock, if there is one. A test can advance the clock in the middle of an event loop
    /// iteration, just before it sends a request.
    /// </summary>
    public void ReadTestClock()
    {
        if (_testClock is not null)
        {
            State.Now = Math.Max(State.Now, _testClock.GetUtcNow().ToUnixTimeMilliseconds());
            State.MachineNow = Time.GetUtcNow().ToUnixTimeMilliseconds();
        }
    }
}

using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Network;
using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Blocking;
using RaftNode.Server.Configuration;
using RaftNode.Server.Data;
using RaftNode.Server.Features;
using RaftNode.Server.Metering;
using RaftNode.Server.Sessions;
using RaftNode.Server.Telemetry;
using RaftNode.Store.Keys;

namespace RaftNode.Server;

/// <summary>The parts of a server that its features share: its settings, its clients, its data and its clock.</summary>
internal sealed class ServerContext
{
    private Action<Session>[] _forget = [];

    public ServerContext(ServerSetup setup, IMachine machine, ILogger log)
    {
        Setup = setup;
        Machine = machine;
        Log = log;
        Poller = machine.Network.CreatePoller();
        Identity = ServerIdentity.Create(Time, Configuration.Path);
        Outputs = new Outputs(Settings, Statistics, Errors, log);
        Held = new HeldReplies(Outputs, Time);
        Blocked = new BlockedClients(Outputs, Holds);
        News = new KeyspaceEvents(Settings);
        State = new StoreState(
            new StoreEvents(News, Blocked, Propagation, Statistics, Reclaimer)) { Now = Time.GetUtcNow().ToUnixTimeMilliseconds() };
        Databases = [.. Enumerable.Range(0, Settings.Databases).Select(number => new Keyspace(State, number))];
        Expiry = new ExpiryCycle(Databases);
        Snapshots = new SnapshotTaker(State, Databases, Configuration.Rdb, Time, Poller.Wake, machine.SnapshotThread);
        Context = new CommandContext(State, Databases, Configuration.Store, Propagation, new CommandHost(this))
        {
            Random = machine.CreateRandom(),
            ErrorCounts = Errors,
        };
        Spans = new CommandSpans(Configuration.Spans, Time);
        Meter = new CommandMeter(Configuration.Slow, Configuration.Latency, Configuration.LatencyMonitor, Statistics, Spans);
    }

    public ServerSetup Setup { get; }

    public ServerConfiguration Configuration => Setup.Configuration;

    public ServerSettings Settings => Configuration.Server;

    public IMachine Machine { get; }

    public TimeProvider Time => Machine.Time;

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

    public StoreState State { get; }

    public IReadOnlyList<Keyspace> Databases { get; }

    /// <summary>The events of keys.</summary>
    public KeyspaceEvents News { get; }

    /// <summary>The changes of commands, for logs.</summary>
    public Propagation Propagation { get; } = new();

    public ExpiryCycle Expiry { get; }

    public SnapshotTaker Snapshots { get; }

    public UsedMemory Memory { get; } = new();

    public Reclaimer Reclaimer { get; } = new();

    /// <summary>The context of the command that runs.</summary>
    public CommandContext Context { get; }

    public CommandSpans Spans { get; }

    public CommandMeter Meter { get; }

    /// <summary>Whether the server has ended: nothing more is executed.</summary>
    public bool IsOver { get; set; }

    /// <summary>Delivers messages to clients that have subscribed to them.</summary>
    public IPublisher Publisher { get; set; } = null!;

    /// <summary>Keeps the data in files.</summary>
    public IStorage Storage { get; set; } = null!;

    /// <summary>Agrees with others on the data.</summary>
    public IReplication Replication { get; set; } = null!;

    public CommandTable Commands { get; private set; } = null!;

    /// <summary>The subcommands of DEBUG.</summary>
    public IReadOnlyList<DebugSubcommand> Debugging { get; private set; } = [];

    public IReadOnlyList<InfoSection> Info { get; private set; } = [];

    public Dispatcher Dispatcher { get; private set; } = null!;

    /// <summary>Receives the requests of clients.</summary>
    public Inputs Inputs { get; private set; } = null!;

    /// <summary>Sends clients their output, and closes them.</summary>
    public ClientSockets Sockets { get; private set; } = null!;

    /// <summary>Collects the offers of the joined features. After that all parts that commands need are present.</summary>
    public void Complete(IReadOnlyList<FeatureParts> features)
    {
        Commands = new CommandTable([.. CommandFamilies.Rows(Configuration.Rdb), .. features.SelectMany(feature => feature.Commands)])
            .Without(Settings.RemovedCommands);
        Debugging = [.. features.SelectMany(feature => feature.Debugging)];
        Info = [.. features.SelectMany(feature => feature.Info)];
        _forget = [.. features.Select(feature => feature.Forget).OfType<Action<Session>>()];
        Dispatcher = new Dispatcher(this, new Guards(features.Select(feature => feature.Guard).OfType<Guard>()));
        Inputs = new Inputs(this);
        Sockets = new ClientSockets(this);
    }

    /// <summary>Makes the features drop their state for a client.</summary>
    public void Forget(Session session) => Array.ForEach(_forget, forget => forget(session));

    /// <summary>Sets all that INFO counts to nothing.</summary>
    public void ResetStatistics()
    {
        Statistics.Reset();
        State.Reads.Reset();
        Errors.Clear();
        Reclaimer.ResetStatistics();
        foreach (var command in Commands.All.SelectMany(command => command.Subcommands.Prepend(command)))
        {
            command.Statistics.Reset();
        }
    }
}

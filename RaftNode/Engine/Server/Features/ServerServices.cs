using RaftNode.Commands;
using RaftNode.Server.Acl;
using RaftNode.Server.Core;
using RaftNode.Server.Data;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features;

/// <summary>The services that features provide through <see cref="FeatureParts"/>, and the request pipeline built from them.</summary>
internal sealed class ServerServices
{
    private readonly Action<Session>[] _removeSession;

    public ServerServices(ServerCore core, IReadOnlyList<FeatureParts> features)
    {
        Publisher = All(parts => parts.Publisher).Single();
        Storage = All(parts => parts.Storage).Single();
        Raft = All(parts => parts.Raft).Single();
        Observer = All(parts => parts.Observer).Single();
        ReplicaDrain = All(parts => parts.ReplicaDrain).SingleOrDefault();
        UserLog = All(parts => parts.UserLog).SingleOrDefault();
        BackupMetrics = All(parts => parts.BackupMetrics).SingleOrDefault();

        RaftFields = [.. features.SelectMany(parts => parts.RaftFields)];
        Commands = new CommandTable([.. DataCommands.Definitions(core.Configuration.Rdb), .. features.SelectMany(parts => parts.Commands)])
            .Without(core.Settings.RemovedCommands);
        Debugging = [.. features.SelectMany(parts => parts.Debugging)];
        Info = [.. features.SelectMany(parts => parts.Info)];
        _removeSession = [.. All(parts => parts.RemoveSession)];
        EndIteration = (Action?)Delegate.Combine([.. All(parts => parts.EndIteration)]);
        Guards = new Guards(All(parts => parts.Guard));

        Permissions = new Permissions(Commands, core.Denials);
        Dispatcher = new Dispatcher(core, Commands, Permissions, Guards, Raft.Gate, Storage, Observer);
        Requests = new RequestProcessor(core, Dispatcher, Raft.Gate);
        Sockets = new ClientSockets(core, RemoveSession);

        IEnumerable<T> All<T>(Func<FeatureParts, T?> select)
            where T : class => features.Select(select).OfType<T>();
    }

    /// <summary>Gets the service that delivers pub/sub messages to subscribers.</summary>
    public IPublisher Publisher { get; }

    /// <summary>Gets the service that persists data as RDB snapshots or an append-only file.</summary>
    public IStorage Storage { get; }

    /// <summary>Gets the service that connects the server to its Raft group. It does nothing on a standalone server.</summary>
    public IRaftService Raft { get; }

    /// <summary>Gets the observer that receives executed commands for MONITOR.</summary>
    public CommandObserver Observer { get; }

    /// <summary>Gets the service that lets replicas catch up before a shutdown, or null if Raft is enabled.</summary>
    public IReplicaDrain? ReplicaDrain { get; }

    /// <summary>Gets the service that replicates ACL user changes through the Raft log, or null if Raft is disabled.</summary>
    public IUserLog? UserLog { get; }

    /// <summary>Gets the function that reads the backup metrics, or null if no backup is configured.</summary>
    public Func<BackupMetrics?>? BackupMetrics { get; }

    /// <summary>Gets the state that features store in Raft snapshots.</summary>
    public IReadOnlyList<IRaftField> RaftFields { get; }

    public CommandTable Commands { get; }

    /// <summary>Gets the DEBUG subcommands of all features.</summary>
    public IReadOnlyList<DebugSubcommand> Debugging { get; }

    public IReadOnlyList<InfoSection> Info { get; }

    /// <inheritdoc cref="FeatureParts.EndIteration"/>
    public Action? EndIteration { get; }

    public Guards Guards { get; }

    public Permissions Permissions { get; }

    public Dispatcher Dispatcher { get; }

    /// <summary>Gets the component that reads client requests and dispatches them.</summary>
    public RequestProcessor Requests { get; }

    /// <summary>Gets the component that writes replies to client sockets and closes connections.</summary>
    public ClientSockets Sockets { get; }

    /// <summary>Tells every feature to discard its state for a client.</summary>
    public void RemoveSession(Session session) => Array.ForEach(_removeSession, remove => remove(session));
}

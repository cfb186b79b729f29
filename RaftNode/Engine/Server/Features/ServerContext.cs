using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Server.Acl;
using RaftNode.Server.Configuration;
using RaftNode.Server.Core;
using RaftNode.Server.Data;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features;

/// <summary>The server as features see it: the core, and the parts that are there once all features have joined.</summary>
internal sealed class ServerContext(ServerConfiguration configuration, SettingsTable settings, IMachine machine, ILogger log)
    : ServerCore(configuration, machine, log)
{
    private Action<Session>[] _forget = [];

    /// <summary>The settings of the core and of all features, by name.</summary>
    public SettingsTable SettingsTable { get; } = settings;

    /// <summary>Delivers messages to clients that have subscribed to them.</summary>
    public IPublisher Publisher { get; set; } = null!;

    /// <summary>Keeps the data in files.</summary>
    public IStorage Storage { get; set; } = null!;

    /// <summary>The server's part in a Raft group. A single server has one too, which does nothing.</summary>
    public IGroup Group { get; set; } = null!;

    /// <summary>Lets replicas catch up before a shutdown; null in a group, whose other members keep its writes.</summary>
    public IReplicaDrain? ReplicaDrain { get; set; }

    /// <summary>The state that features keep in the snapshots of a group.</summary>
    public List<IGroupField> GroupFields { get; } = [];

    /// <summary>Whether a master's snapshot is being loaded.</summary>
    public bool IsLoading { get; set; }

    public CommandTable Commands { get; private set; } = null!;

    /// <summary>The subcommands of DEBUG.</summary>
    public IReadOnlyList<DebugSubcommand> Debugging { get; private set; } = [];

    public IReadOnlyList<InfoSection> Info { get; private set; } = [];

    /// <inheritdoc cref="FeatureParts.EndRound"/>
    public Action? EndRound { get; private set; }

    public Permissions Permissions { get; private set; } = null!;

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
        EndRound = (Action?)Delegate.Combine([.. features.Select(feature => feature.EndRound)]);
        var guards = new Guards(features.Select(feature => feature.Guard).OfType<Guard>());
        Permissions = new Permissions(Commands, Denials);
        Dispatcher = new Dispatcher(this, Commands, Permissions, guards, Group.Gate, Storage);
        Inputs = new Inputs(this, Dispatcher, Group.Gate);
        Sockets = new ClientSockets(this, Forget);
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

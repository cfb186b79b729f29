using RaftNode.Commands;
using RaftNode.Server.Acl;
using RaftNode.Server.Data;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features;

/// <summary>The parts that a feature adds to a server. Those that it leaves out cost nothing.</summary>
internal sealed record FeatureParts
{
    public IEnumerable<Command> Commands { get; init; } = [];

    /// <summary>The feature's subcommands of DEBUG.</summary>
    public IEnumerable<DebugSubcommand> Debugging { get; init; } = [];

    /// <summary>The feature's lines of INFO. In a shared section they follow the lines of the others.</summary>
    public IEnumerable<InfoSection> Info { get; init; } = [];

    /// <summary>Refuses commands, or makes them wait.</summary>
    public Guard? Guard { get; init; }

    /// <summary>Begins, before clients come.</summary>
    public Action? Open { get; init; }

    /// <summary>Closes its own sockets, threads and files when the server ends, also after a failed start.</summary>
    public Action? Close { get; init; }

    /// <summary>Wakes the feature up at a set time.</summary>
    public Alarm? Alarm { get; init; }

    /// <summary>Runs ten times a second.</summary>
    public Action? Tick { get; init; }

    /// <summary>Runs in each round after the logs have taken its changes, and before replies are sent.</summary>
    public Action? EndRound { get; init; }

    /// <summary>The parts of further sides of the feature, each with a guard and an alarm of its own.</summary>
    public IEnumerable<FeatureParts> Sides { get; init; } = [];

    /// <summary>Drops the state of a client that has disconnected or sent RESET.</summary>
    public Action<Session>? Forget { get; init; }

    /// <summary>The feature's state that is stored in Raft snapshots.</summary>
    public IEnumerable<IGroupField> GroupFields { get; init; } = [];

    /// <inheritdoc cref="ServerServices.Publisher"/>
    public IPublisher? Publisher { get; init; }

    /// <inheritdoc cref="ServerServices.Storage"/>
    public IStorage? Storage { get; init; }

    /// <inheritdoc cref="ServerServices.Group"/>
    public IGroup? Group { get; init; }

    /// <inheritdoc cref="ServerServices.Observer"/>
    public CommandObserver? Observer { get; init; }

    /// <inheritdoc cref="ServerServices.ReplicaDrain"/>
    public IReplicaDrain? ReplicaDrain { get; init; }

    /// <inheritdoc cref="ServerServices.UserLog"/>
    public IUserLog? UserLog { get; init; }

    /// <inheritdoc cref="ServerServices.BackupMetrics"/>
    public Func<BackupMetrics?>? BackupMetrics { get; init; }
}

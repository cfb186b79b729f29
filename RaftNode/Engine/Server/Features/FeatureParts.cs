using RaftNode.Commands;
using RaftNode.Server.Acl;
using RaftNode.Server.Data;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features;

/// <summary>Describes the commands, callbacks and services that a feature adds to a server. Omitted parts have no run-time cost.</summary>
internal sealed record FeatureParts
{
    public IEnumerable<Command> Commands { get; init; } = [];

    /// <summary>Gets the feature's DEBUG subcommands.</summary>
    public IEnumerable<DebugSubcommand> Debugging { get; init; } = [];

    /// <summary>Gets the feature's INFO sections. If several features share a section, their fields are appended in order.</summary>
    public IEnumerable<InfoSection> Info { get; init; } = [];

    /// <summary>Gets the guard that can reject or delay commands.</summary>
    public Guard? Guard { get; init; }

    /// <summary>Gets the callback that starts the feature before the server accepts clients.</summary>
    public Action? Open { get; init; }

    /// <summary>
    /// Gets the callback that closes the feature's sockets, threads and files. It runs at shutdown and after a failed startup.
    /// </summary>
    public Action? Close { get; init; }

    /// <summary>Gets the alarm that invokes the feature at a scheduled time.</summary>
    public Alarm? Alarm { get; init; }

    /// <summary>Gets the callback that runs ten times per second.</summary>
    public Action? Tick { get; init; }

    /// <summary>Gets the callback that runs in each event loop iteration, after changes are logged and before replies are sent.</summary>
    public Action? EndIteration { get; init; }

    /// <summary>Gets additional sets of parts, for a feature that needs more than one guard or alarm.</summary>
    public IEnumerable<FeatureParts> AdditionalParts { get; init; } = [];

    /// <summary>Gets the callback that discards the feature's state for a client that has disconnected or sent RESET.</summary>
    public Action<Session>? RemoveSession { get; init; }

    /// <summary>Gets the feature's state that is stored in Raft snapshots.</summary>
    public IEnumerable<IRaftField> RaftFields { get; init; } = [];

    /// <inheritdoc cref="ServerServices.Publisher"/>
    public IPublisher? Publisher { get; init; }

    /// <inheritdoc cref="ServerServices.Storage"/>
    public IStorage? Storage { get; init; }

    /// <inheritdoc cref="ServerServices.Raft"/>
    public IRaftService? Raft { get; init; }

    /// <inheritdoc cref="ServerServices.Observer"/>
    public CommandObserver? Observer { get; init; }

    /// <inheritdoc cref="ServerServices.ReplicaDrain"/>
    public IReplicaDrain? ReplicaDrain { get; init; }

    /// <inheritdoc cref="ServerServices.UserLog"/>
    public IUserLog? UserLog { get; init; }

    /// <inheritdoc cref="ServerServices.BackupMetrics"/>
    public Func<BackupMetrics?>? BackupMetrics { get; init; }
}

using Microsoft.Extensions.Logging;
using RaftNode.Server.Configuration;
using RaftNode.Server.Core;

namespace RaftNode.Server.Features;

/// <summary>The server as features see it: the core, and the parts that are there once all features have joined.</summary>
internal sealed class ServerContext(ServerConfiguration configuration, SettingsTable settings, IMachine machine, ILogger log)
    : ServerCore(configuration, machine, log)
{
    private ServerServices? _services;

    /// <summary>The settings of the core and of all features, by name.</summary>
    public SettingsTable SettingsTable { get; } = settings;

    /// <summary>Whether a master's snapshot is being loaded.</summary>
    public bool IsLoading { get; set; }

    /// <summary>The services that features provide. They are not available during <see cref="Feature.Join"/>.</summary>
    public ServerServices Services => _services ?? throw new InvalidOperationException("The features have not all joined yet.");

    /// <summary>Creates <see cref="Services"/> after all features have joined.</summary>
    public void Complete(IReadOnlyList<FeatureParts> features) => _services = new ServerServices(this, features);

    /// <summary>Sets all that INFO counts to nothing.</summary>
    public void ResetStatistics()
    {
        Statistics.Reset();
        State.Reads.Reset();
        Errors.Clear();
        Reclaimer.ResetStatistics();
        foreach (var command in Services.Commands.All.SelectMany(command => command.Subcommands.Prepend(command)))
        {
            command.Statistics.Reset();
        }
    }
}

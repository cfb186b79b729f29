using Microsoft.Extensions.Logging;
using RaftNode.Server.Configuration;
using RaftNode.Server.Core;

namespace RaftNode.Server.Features;

/// <summary>Provides features with access to the server: the core components and the services of all features.</summary>
internal sealed class ServerContext(ServerConfiguration configuration, SettingsTable settings, IMachine machine, ILogger log)
    : ServerCore(configuration, machine, log)
{
    private ServerServices? _services;

    /// <summary>Gets the settings of the core and of all features, indexed by name.</summary>
    public SettingsTable SettingsTable { get; } = settings;

    /// <summary>Gets or sets a value indicating whether the server is loading a snapshot from its master.</summary>
    public bool IsLoading { get; set; }

    /// <summary>Gets the services that features provide. They aren't available during <see cref="Feature.Attach"/>.</summary>
    public ServerServices Services =>
        _services ?? throw new InvalidOperationException("Services are not available until all features are attached.");

    /// <summary>Creates <see cref="Services"/> after all features have been attached.</summary>
    public void Complete(IReadOnlyList<FeatureParts> features) => _services = new ServerServices(this, features);

    /// <summary>Resets the statistics that INFO reports.</summary>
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

using RaftNode.Commands;

namespace RaftNode.Server.Features.Config;

/// <summary>Provides the CONFIG command, which reads and changes the settings of all features.</summary>
internal sealed class ConfigFeature : Feature
{
    public override FeatureParts Attach(ServerContext server) => new()
    {
        Commands = CommandGroup.Server.Of(
            new ConfigCommands(
                server.SettingsTable, server.Settings, server.Configuration.Path, server.ResetStatistics, server.Log).Definitions),
    };
}

using RaftNode.Commands;

namespace RaftNode.Server.Features.Debugging;

/// <summary>Provides the DEBUG command for testing servers and clients.</summary>
internal sealed class DebuggingFeature : Feature
{
    public override FeatureParts Attach(ServerContext server) => new()
    {
        Commands = CommandGroup.Server.Of(new DebugCommand(server).Definitions),
        Debugging =
        [
            .. new DebugServerCommands(server).Subcommands,
            .. new DebugDataCommands(server.Databases, server.State, server.Configuration.Rdb, server.Log).Subcommands,
            .. DebugProtocolCommands.Subcommands,
        ],
    };
}

using RaftNode.Commands;

namespace RaftNode.Server.Features.Debugging;

/// <summary>Provides the DEBUG command for testing servers and clients.</summary>
internal sealed class DebuggingFeature : Feature
{
    public override FeatureParts Join(ServerContext server) => new()
    {
        Commands = CommandGroup.Server.Of(new DebugCommand(server).Rows),
        Debugging =
        [
            .. new ServerDebugging(server).Subcommands,
            .. new DataDebugging(server.Databases, server.State, server.Configuration.Rdb, server.Log).Subcommands,
            .. ProtocolDebugging.Subcommands,
        ],
    };
}

using RaftNode.Commands;

namespace RaftNode.Server.Features.KeyTransfer;

/// <summary>Provides the MIGRATE command, which moves keys to another server.</summary>
internal sealed class KeyTransferFeature : Feature
{
    public override FeatureParts Attach(ServerContext server) =>
        new() { Commands = CommandGroup.Generic.Of([new MigrateCommand(server).Definition]) };
}

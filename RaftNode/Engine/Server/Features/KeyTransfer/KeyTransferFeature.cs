using RaftNode.Commands;

namespace RaftNode.Server.Features.KeyTransfer;

/// <summary>Moves keys to another server with MIGRATE.</summary>
internal sealed class KeyTransferFeature : Feature
{
    public override FeatureParts Join(ServerContext server) =>
        new() { Commands = CommandGroup.Generic.Of([new MigrateCommand(server).Row]) };
}

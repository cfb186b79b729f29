using RaftNode.Commands;

namespace RaftNode.Server.Features.Lolwut;

/// <summary>Draws a picture.</summary>
internal sealed class LolwutFeature : Feature
{
    public override FeatureParts Join(ServerContext server) => new() { Commands = CommandGroup.Server.Of(LolwutCommand.Rows) };
}

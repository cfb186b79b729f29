using RaftNode.Commands;

namespace RaftNode.Server.Features.Lolwut;

/// <summary>Provides the LOLWUT command.</summary>
internal sealed class LolwutFeature : Feature
{
    public override FeatureParts Attach(ServerContext server) => new() { Commands = CommandGroup.Server.Of(LolwutCommand.Definitions) };
}

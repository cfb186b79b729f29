using RaftNode.Commands;
using RaftNode.Commands.Introspection;

namespace RaftNode.Server.Features.Info;

/// <summary>Provides the INFO, COMMAND and TIME commands.</summary>
internal sealed class InfoFeature : Feature
{
    public override FeatureParts Attach(ServerContext server)
    {
        var sections = new ServerSections(server);
        return new FeatureParts
        {
            Commands = CommandGroup.Server.Of(
                new InfoCommand(server).Definitions,
                new CommandCommands(() => server.Services.Commands).Definitions,
                new ServerCommands(server.DataTime).Definitions),
            Info = [.. sections.All, .. new CommandSections(server).All],
            Tick = sections.Sample,
        };
    }
}

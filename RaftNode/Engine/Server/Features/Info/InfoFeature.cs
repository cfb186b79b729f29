using RaftNode.Commands;
using RaftNode.Commands.Introspection;

namespace RaftNode.Server.Features.Info;

/// <summary>Provides the INFO, COMMAND and TIME commands.</summary>
internal sealed class InfoFeature : Feature
{
    public override FeatureParts Join(ServerContext server)
    {
        var sections = new ServerSections(server);
        return new FeatureParts
        {
            Commands = CommandGroup.Server.Of(
                new InfoCommand(server).Rows,
                new CommandCommands(() => server.Services.Commands).Rows,
                new ServerCommands(server.DataTime).Rows),
            Info = [.. sections.All, .. new CommandSections(server).All],
            Tick = sections.Sample,
        };
    }
}

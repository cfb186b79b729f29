using RaftNode.Commands;
using RaftNode.Commands.Introspection;

namespace RaftNode.Server.Features.Info;

/// <summary>Describes the server: its state (INFO), its commands (COMMAND) and its clock (TIME).</summary>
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

using RaftNode.Commands;

namespace RaftNode.Server.Features.Clients;

/// <summary>Provides the connection commands, such as AUTH, HELLO and CLIENT.</summary>
internal sealed class ClientsFeature : Feature
{
    public override FeatureParts Attach(ServerContext server)
    {
        var pause = new ClientPause(server.State, server.Holds);
        server.Denials.Describe = session => new ClientInfoFormatter(server).Format(session, context: null);
        return new FeatureParts
        {
            Commands = CommandGroup.Connection.Of(
                new ConnectionCommands(server).Definitions, new ClientCommands(server, pause).Definitions),
            Guard = pause,
            Alarm = pause.Alarm,
            RemoveSession = pause.Forget,
        };
    }
}

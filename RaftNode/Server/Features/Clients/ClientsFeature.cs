using RaftNode.Commands;

namespace RaftNode.Server.Features.Clients;

/// <summary>Lets clients identify themselves, and list and control each other.</summary>
internal sealed class ClientsFeature : Feature
{
    public override Offer Join(ServerParts server)
    {
        var pause = new ClientPause(server.State, server.Holds);
        return new Offer
        {
            Commands = CommandGroup.Connection.Of(new ConnectionCommands(server).Rows, new ClientCommands(server, pause).Rows),
            Guard = pause,
            Alarm = pause.Alarm,
            Forget = pause.Forget,
        };
    }
}

using RaftNode.Commands;

namespace RaftNode.Server.Features.Monitor;

/// <summary>Shows clients the commands of other clients.</summary>
internal sealed class MonitorFeature : Feature
{
    public override Offer Join(ServerParts server)
    {
        var monitors = new Monitors(server);
        return new Offer
        {
            Commands = CommandGroup.Server.Of(new MonitorCommand(monitors).Rows),
            Guard = monitors,
            Forget = monitors.Remove,
        };
    }
}

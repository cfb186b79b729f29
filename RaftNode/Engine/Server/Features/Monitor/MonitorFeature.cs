using RaftNode.Commands;

namespace RaftNode.Server.Features.Monitor;

/// <summary>Provides the MONITOR command, which streams the commands that the server executes to a client.</summary>
internal sealed class MonitorFeature : Feature
{
    public override FeatureParts Attach(ServerContext server)
    {
        var monitors = new Monitors(server);
        return new FeatureParts
        {
            Commands = CommandGroup.Server.Of(new MonitorCommand(monitors).Definitions),
            Guard = monitors,
            Observer = monitors.Observer,
            RemoveSession = monitors.Remove,
        };
    }
}

using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Topologies.Raft;

/// <summary>
/// The lines of a configuration file that make a RaftNode server a member of a group, which keeps its data in the log of the group.
/// </summary>
internal static class RaftConfiguration
{
    public static void AddTo(ConfigurationText text, NodeConfiguration node)
    {
        // The group keeps this address, so it stays when TLS comes on beside it. Each client is told the port of its own kind.
        var clientPort = node.Address.ClearPort == 0 ? node.Address.Port : node.Address.ClearPort;
        text.Add("raft.enabled", "yes")
            .Add("raft.port", node.Address.BusPort)
            .Add("raft.addr", $"{node.AnnouncedHost}:{node.Address.BusPort}")
            .Add("raft.client-addr", $"{node.AnnouncedHost}:{clientPort}");
        if (node.Departures > 0)
        {
            text.Add("raft.folder", $"raft-{node.Departures + 1}");
        }

        text.AddText("raft.secret", node.PeerSecret);
        if (node.Name is null)
        {
            // To cut a node off from its peers is a command of the dashboard. Where the AppHost does not come over the loopback, the
            // password guards it.
            text.Add("enable-debug-command", node.IsOnLoopback || node.Password is null ? "local" : "yes");
        }
    }
}

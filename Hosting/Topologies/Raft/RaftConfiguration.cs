using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Topologies.Raft;

/// <summary>
/// The lines of a configuration file that make a RaftNode server a member of a group, which keeps its data in the log of the group.
/// </summary>
internal static class RaftConfiguration
{
    /// <summary>The permissions that RedisLib and Sentinel clients need to find the leader.</summary>
    public const string ClientRules = $"{NodeUser.ClientRules} +raft.info +raft.cache {NodeUser.SentinelQueries} {SentinelEvents}";

    /// <summary>
    /// A selector for the failover events that Sentinel clients subscribe to. It doesn't extend the user's access to other channels.
    /// node-redis subscribes by pattern, and a pattern has to match a rule literally.
    /// </summary>
    private const string SentinelEvents = "(+subscribe +unsubscribe +psubscribe +punsubscribe resetchannels &+switch-master &+slave "
        + "&+sentinel &+slave-reconf-done &+replica-reconf-done &switch-master &[-+]sdown &[-+]odown)";

    public static void AddTo(ConfigurationText text, NodeConfiguration node, string serviceName)
    {
        // The group keeps this address, so it stays when TLS comes on beside it. Each client is told the port of its own kind.
        var clientPort = node.Address.ClearPort == 0 ? node.Address.Port : node.Address.ClearPort;
        text.Add("raft.enabled", "yes")
            .Add("raft.port", node.Address.BusPort)
            .Add("raft.addr", $"{node.AnnouncedHost}:{node.Address.BusPort}")
            .Add("raft.client-addr", $"{node.AnnouncedHost}:{clientPort}")
            .AddText("cluster-service-name", serviceName);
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

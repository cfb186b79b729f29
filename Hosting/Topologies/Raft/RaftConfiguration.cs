using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Topologies.Raft;

/// <summary>Generates the configuration settings for a RaftNode server that belongs to a Raft group.</summary>
internal static class RaftConfiguration
{
    /// <summary>The ACL permissions that RedisLib and Sentinel clients need to discover the leader.</summary>
    public const string ClientRules = $"{NodeUser.ClientRules} +raft.info +raft.cache {NodeUser.SentinelQueries} {SentinelEvents}";

    /// <summary>An ACL selector that allows subscribing to Sentinel failover events, without granting access to other channels.</summary>
    /// <remarks>
    /// The patterns are included for node-redis, which subscribes by pattern. A subscription pattern must match an ACL rule literally.
    /// </remarks>
    private const string SentinelEvents = "(+subscribe +unsubscribe +psubscribe +punsubscribe resetchannels &+switch-master &+slave "
        + "&+sentinel &+slave-reconf-done &+replica-reconf-done &switch-master &[-+]sdown &[-+]odown)";

    public static void AddTo(ConfigFileBuilder text, NodeConfiguration node, string serviceName)
    {
        // Prefer the non-TLS port. The group stores this address, so it must not change when a TLS port is added.
        // Clients are still redirected to the port that matches their connection type.
        var clientPort = node.Address.PlaintextPort == 0 ? node.Address.Port : node.Address.PlaintextPort;
        text.Add("raft.enabled", "yes")
            .Add("raft.port", node.DirectAddress.BusPort)
            .Add("raft.addr", $"{node.AnnouncedHost}:{node.Address.BusPort}")
            .Add("raft.client-addr", $"{node.AnnouncedHost}:{clientPort}")
            .AddText("cluster-service-name", serviceName);
        if (node.IsRelayed)
        {
            text.Add("raft.announce-port", node.TlsDirectory is null ? node.Address.Port : node.Address.PlaintextPort)
                .Add("raft.announce-tls-port", node.TlsDirectory is null ? 0 : node.Address.Port);
        }

        if (node.RemovalCount > 0)
        {
            text.Add("raft.folder", $"raft-{node.RemovalCount + 1}");
        }

        text.AddText("raft.secret", node.PeerSecret);
        if (node.Name is null)
        {
            // Enable debug commands for the dashboard's partition command. Allow remote clients to run them only if a password is set
            // and the AppHost doesn't connect from the node's own loopback address.
            text.Add("enable-debug-command", (node.IsOnLoopback && !node.IsContainer) || !node.HasPassword ? "local" : "yes");

            // A trace for each command of an untraced client, or of a replayed log, would bury the failover traces in the dashboard.
            text.Add("trace-spans-per-second", 0);
        }
    }
}

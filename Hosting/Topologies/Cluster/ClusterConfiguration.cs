using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Topologies.Cluster;

/// <summary>Generates the redis.conf settings for a Redis Cluster node.</summary>
internal static class ClusterConfiguration
{
    public static void AddTo(ConfigFileBuilder text, NodeConfiguration node, TimeSpan nodeTimeout)
    {
        text.Add("cluster-enabled", "yes")
            .Add("cluster-config-file", node.RemovalCount == 0 ? "nodes.conf" : $"nodes-{node.RemovalCount + 1}.conf")
            .Add("cluster-node-timeout", (long)nodeTimeout.TotalMilliseconds)
            .Add("cluster-port", node.DirectAddress.BusPort)
            .Add("cluster-announce-ip", node.Address.Host)
            .Add("cluster-announce-port", node.TlsDirectory is null ? node.Address.Port : node.Address.PlaintextPort)
            .Add("cluster-announce-bus-port", node.Address.BusPort)
            // Keep the other shards available while one shard fails over, and let that shard's replicas continue to serve reads.
            .Add("cluster-require-full-coverage", "no")
            .Add("cluster-allow-reads-when-down", "yes");
        if (node.TlsDirectory is not null)
        {
            text.Add("cluster-announce-tls-port", node.Address.Port);
        }

        // Published nodes identify each other by host name.
        if (node.Name is { } name)
        {
            text.Add("cluster-announce-hostname", name);
        }

        // Disable replica migration. Otherwise, Redis can move a replica to another shard while that shard's replica restarts.
        text.Add("cluster-allow-replica-migration", "no");
    }
}

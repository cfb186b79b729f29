using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Topologies.Cluster;

/// <summary>The lines of redis.conf that make a server a cluster node.</summary>
internal static class ClusterConfiguration
{
    public static void AddTo(ConfigurationText text, NodeConfiguration node, TimeSpan nodeTimeout)
    {
        text.Add("cluster-enabled", "yes")
            .Add("cluster-config-file", ClusterFiles.Name)
            .Add("cluster-node-timeout", (long)nodeTimeout.TotalMilliseconds)
            .Add("cluster-port", node.Address.BusPort)
            .Add("cluster-announce-ip", node.Address.Host)
            .Add("cluster-announce-port", node.TlsDirectory is null ? node.Address.Port : node.Address.ClearPort)
            .Add("cluster-announce-bus-port", node.Address.BusPort)
            // While one shard fails over the others go on serving, and its replicas go on answering reads.
            .Add("cluster-require-full-coverage", "no")
            .Add("cluster-allow-reads-when-down", "yes");
        if (node.TlsDirectory is not null)
        {
            text.Add("cluster-announce-tls-port", node.Address.Port);
        }

        if (node.Name is { } name)
        {
            // Nodes tell each other apart by their names. A master that lost its replica must not take that of another one, which comes
            // back.
            text.Add("cluster-announce-hostname", name).Add("cluster-allow-replica-migration", "no");
        }
    }
}

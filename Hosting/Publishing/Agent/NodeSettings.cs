using NodeAgent.Core.Settings;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Publishing.Monitoring;

namespace RedisTopologies.Hosting.Publishing.Agent;

/// <summary>Creates the agent's settings for a group of nodes.</summary>
internal static class NodeSettings
{
    /// <summary>The TLS port that the nodes of a cluster without TLS need for their authenticated bus.</summary>
    private const int PeerTlsPort = 6380;

    public static AgentSettings Create(RedisNodeContainerResource node, NodePorts ports)
    {
        var (topology, settings) = (node.Topology, node.Topology.Settings);
        var custom = ICustomPublishing.For(topology);
        var kind = topology.GetKind(node);
        var usesTls = settings.Tls == true;
        var peerTlsPort = kind == NodeKind.Cluster && !usesTls ? PeerTlsPort : 0;
        var common = new AgentSettings
        {
            Kind = kind,
            Topology = topology.Name.ToLowerInvariant(),
            Command = [node.Entrypoint!, .. topology.GetArguments(node)],
            Port = ports.Port,
            BusPort = ports.BusPort ?? 0,
            UsesTls = usesTls,
            PeerTlsPort = peerTlsPort,
            IsRaftNode = settings.RaftNode == true,
            Configuration = [.. BuildConfiguration(node, ports, peerTlsPort)],
            UserConfiguration = node.IsSentinel ? [] : [.. settings.GetExtraLines().Select(line => $"{line.Key} {line.Value}")],
            Users =
            [
                .. settings.Users.Select(user => new AgentUser(user.Name, custom.GetRules(node, user), GetPasswordVariable(user))),
            ],
            ServiceName = topology.DiscoveryName ?? string.Empty,
            FailoverTimeout = settings.FailoverTimeout,
            AvailabilityAfter = settings.AvailabilityAfter,
        };
        return topology.FailureDetectionTime is { } time ? common with { DetectionTime = time } : common;
    }

    public static string GetPasswordVariable(TopologyUser user) => $"PASSWORD_OF_{PublishedApplication.GetVariableName(user.Name)}";

    private static IEnumerable<string> BuildConfiguration(RedisNodeContainerResource node, NodePorts ports, int peerTlsPort)
    {
        var topology = node.Topology;
        var address = new NodeAddress(AgentSettings.AddressToken, ports.Port, ports.BusPort ?? 0);
        var configuration = new NodeConfiguration
        {
            Address = peerTlsPort == 0 ? address : address with { Port = peerTlsPort, PlaintextPort = ports.Port },
            Name = AgentSettings.HostToken,
            Directory = NodeConfiguration.ContainerDataDirectory,
            IsContainer = true,
            Password = null,
            TlsDirectory = topology.Settings.Tls == true || peerTlsPort != 0 ? PublishedCertificates.Directory : null,
            ReplicatesWithTls = peerTlsPort == 0,
            PeerSecret = topology.PeerSecret is null ? null : AgentSettings.SecretToken,
            Snapshots = topology.Settings.Snapshots,
            Extra = [.. RaftNodeMetrics.GetDefaults(topology.Settings)],
        };
        return ConfigFileBuilder.GetLines(topology.BuildConfiguration(node, configuration));
    }
}

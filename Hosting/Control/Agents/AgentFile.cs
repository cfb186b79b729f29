using NodeAgent.Core.Settings;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Control.Agents;

/// <summary>Creates the file from which a local node's agent reads its settings and secrets.</summary>
/// <remarks>It doesn't have the topology's size, because any change restarts a persistent node.</remarks>
/// <param name="plan">The plan of the topology.</param>
/// <param name="getAddress">Returns the announced address of a node.</param>
/// <param name="secret">The secret with which the agents authenticate.</param>
internal sealed class AgentFile(TopologyPlan plan, Func<IRedisNodeResource, NodeAddress> getAddress, string secret)
{
    /// <summary>Returns the file's relative path and contents. A container gets the launcher, which includes the agent.</summary>
    public (string Path, string Text) Create(IRedisNodeResource node, NodeConfiguration configuration)
    {
        var (topology, settings) = (plan.Resource, plan.Resource.Settings);

        // The agent adds the credentials, and puts the user's lines after the generated ones.
        var generated = topology.BuildConfiguration(
            node, configuration with { Password = null, HasPassword = configuration.HasPassword, Extra = [] });
        var ports = GetPorts(node, configuration.Address);
        var agent = new AgentSettings
        {
            Kind = topology.GetKind(node),
            Topology = plan.Name,
            Shape = topology.IsResizable ? null : new(plan.Shape.DataNodes, Sentinels: 0, topology.AsyncReplicasPerMaster),
            Port = ports.Server,
            BusPort = configuration.Address.BusPort,
            PeerTlsPort = topology.GetKind(node) == NodeKind.Cluster ? ports.SecondServer : 0,
            UsesTls = plan.Tls is { HasPlaintextPorts: false },
            IsRaftNode = settings.RaftNode == true || plan.Decision.FallbackExecutable is not null,
            Configuration = [.. ConfigFileBuilder.GetLines(generated)],
            UserConfiguration = node.IsSentinel ? [] : [.. configuration.Extra.Select(line => $"{line.Key} {line.Value}")],
            ServiceName = topology.DiscoveryName ?? string.Empty,
            FailoverTimeout = settings.FailoverTimeout,
            AvailabilityAfter = settings.AvailabilityAfter,
            Local = CreateLocalSettings(node, configuration),
        };
        agent = agent with { DetectionTime = topology.FailureDetectionTime ?? agent.DetectionTime };
        return plan.Decision.IsContainer
            ? (LocalAgent.LauncherFile, NodeLauncher.Write(agent))
            : (Path.Combine(LocalAgent.SettingsDirectory, "settings.json"), NodeLauncher.WriteSettings(agent));
    }

    /// <summary>Returns a node's announced ports. The first is the port that other servers are told to connect to.</summary>
    /// <remarks>With both kinds of port, an agent connects without TLS, so a cluster lists the non-TLS ports in its replies.</remarks>
    private LocalPorts GetPorts(IRedisNodeResource node, NodeAddress address) =>
        address.PlaintextPort != 0 && plan.Resource.GetKind(node) == NodeKind.Cluster
            ? new(address.PlaintextPort, address.AgentPort, address.Port)
            : new(address.Port, address.AgentPort, address.PlaintextPort);

    private LocalSettings CreateLocalSettings(IRedisNodeResource node, NodeConfiguration configuration)
    {
        Dictionary<string, string> variables = new(StringComparer.Ordinal) { ["NODE"] = node.Name, ["PEER_SECRET"] = secret };
        if (configuration.Password is { } password)
        {
            variables["REDIS_PASSWORD"] = password;
        }

        var direct = configuration.DirectAddress;
        return new()
        {
            Host = configuration.Address.Host,
            ListenAddress = plan.Decision.IsContainer ? null : direct.Host,
            DirectPorts = new(direct.PlaintextPort == 0 ? direct.Port : direct.PlaintextPort, direct.AgentPort),
            Peers = plan.Nodes.ToDictionary(peer => peer.Name, peer => GetPorts(peer, getAddress(peer)), StringComparer.Ordinal),
            ConfigurationPath = plan.Decision.IsContainer
                ? $"{NodeConfiguration.ContainerConfigurationDirectory}/{TopologyDirectory.ConfigurationFile}"
                : plan.Directory.GetConfigurationPath(node.Name),
            Variables = variables,
        };
    }
}

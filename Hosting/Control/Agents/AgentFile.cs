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
        var generated = topology.BuildConfiguration(node, configuration with { Password = null, Extra = [] });
        var agent = new AgentSettings
        {
            Kind = topology.GetKind(node),
            Topology = plan.Name,
            Port = configuration.Address.Port,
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
            Peers = plan.Nodes.ToDictionary(
                peer => peer.Name, peer => new LocalPorts(getAddress(peer).Port, getAddress(peer).AgentPort), StringComparer.Ordinal),
            ConfigurationPath = plan.Decision.IsContainer
                ? $"{NodeConfiguration.ContainerConfigurationDirectory}/{TopologyDirectory.ConfigurationFile}"
                : plan.Directory.GetConfigurationPath(node.Name),
            Variables = variables,
        };
    }
}

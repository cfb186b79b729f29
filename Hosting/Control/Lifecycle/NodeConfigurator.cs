using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using RedisLib;
using RedisTopologies.Hosting.Control.Agents;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Network.Containers;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Generates the configuration files of a node each time the node starts.</summary>
internal sealed class NodeConfigurator(TopologyPlan plan, ILogger logger, TimeProvider time)
{
    /// <summary>
    /// The maximum time to wait for a port to become free. The previous server may still be shutting down, which takes a second or two.
    /// </summary>
    private static readonly TimeSpan PortTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan PortPollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Gets the client for the nodes' agents, or null if they have none.</summary>
    public AgentClient? Agents { get; init; }

    /// <summary>Writes the configuration and TLS files of a process node that is about to start.</summary>
    /// <exception cref="DistributedApplicationException">Another process is using one of the node's ports.</exception>
    public async Task PrepareProcessAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        await WaitForPortsUnlessPersistentAsync(node, cancellationToken).ConfigureAwait(false);
        var (file, text) = await BuildFileAsync(node, cancellationToken).ConfigureAwait(false);
        var directory = plan.GetDirectory(node.Name).GetNodePath(node.Name);
        PrivateFiles.CreateDirectory(directory);
        foreach (var (path, content) in plan.TlsFiles.Select(tls => (Path.Combine(GetTlsDirectory(node), tls.Key), tls.Value))
            .Prepend((Path.Combine(directory, file), text)))
        {
            PrivateFiles.CreateDirectory(Path.GetDirectoryName(path)!);
            PrivateFiles.Write(path, content);
        }
    }

    /// <summary>Returns the relative path and the contents of the file that configures a node's agent, or else its server.</summary>
    /// <exception cref="DistributedApplicationException">A password can't be used in a connection string.</exception>
    public async Task<(string Path, string Text)> BuildFileAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        var configuration = await CreateConfigurationAsync(node, cancellationToken).ConfigureAwait(false);
        if (Agents is not null)
        {
            return new AgentFile(plan, GetAddress, Agents.Secret).Create(node, configuration);
        }

        return (TopologyDirectory.ConfigurationFile, plan.DrillServers.Contains(node)
            ? configuration.BuildDrillServerConfig()
            : plan.Resource.BuildConfiguration(node, configuration));
    }

    private async Task<NodeConfiguration> CreateConfigurationAsync(IRedisNodeResource node, CancellationToken cancellationToken) => new()
    {
        // A persistent node's configuration must not mention the relay, because any change restarts the node.
        Address = plan.IsPersistent ? GetDirectAddress(node) : GetAddress(node),
        DirectAddress = GetDirectAddress(node),
        Directory = plan.Decision.IsContainer
            ? NodeConfiguration.ContainerDataDirectory
            : plan.GetDirectory(node.Name).GetNodePath(node.Name),
        IsContainer = plan.Decision.IsContainer,
        Password = await GetPasswordAsync(cancellationToken).ConfigureAwait(false),
        Users = await Task.WhenAll(plan.Resource.Settings.Users.Select(async user => new NodeUser(
            user.Name,
            user.Rules,
            await ResolvePasswordAsync(user.Password, cancellationToken).ConfigureAwait(false)))).ConfigureAwait(false),
        TlsDirectory = plan.Tls is null ? null : GetTlsDirectory(node),
        PeerSecret = plan.Resource.PeerSecret is { } secret ? await secret.GetValueAsync(cancellationToken).ConfigureAwait(false) : null,
        RemovalCount = plan.Membership.RemovalCounts.GetValueOrDefault(node.Name),
        Snapshots = plan.Resource.Settings.Snapshots,
        ForceShutdown = !plan.Directory.IsPersistent && plan.Server is not null,
        Extra = plan.Membership.IsRetired
            ? [.. plan.Resource.Settings.GetExtraLines(), new("replicaof", "127.0.0.1 0")]
            : plan.Resource.Settings.GetExtraLines(),
    };

    /// <summary>Computes a hash of a node's configuration, routes and TLS files.</summary>
    public async Task<string> FingerprintAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        var (_, text) = await BuildFileAsync(node, cancellationToken).ConfigureAwait(false);
        text += plan.HasForwarder ? ForwarderRoutes.ForNode(plan, node).ToText() : string.Empty;
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text + string.Concat(plan.TlsFiles.Values))));
    }

    /// <summary>
    /// Returns the announced address of a node. The ports are read from the application model, so they are available before the
    /// orchestrator allocates endpoints.
    /// </summary>
    public NodeAddress GetAddress(IRedisNodeResource node)
    {
        var ports = plan.GetAnnouncedPorts(node);
        return new NodeAddress(
            plan.AnnounceAddress.ToString(),
            ports[plan.AnnouncedEndpointName],
            ports.GetValueOrDefault(plan.Resource.BusEndpointName),
            PlaintextPort: plan.Tls is { HasPlaintextPorts: true } ? ports[RedisTopologyResource.EndpointName] : 0)
        {
            AgentPort = plan.GetPorts(node.Name).AgentPort ?? 0,
        };
    }

    /// <summary>Returns the address on which a node listens, which bypasses the fault relay.</summary>
    public NodeAddress GetDirectAddress(IRedisNodeResource node) => plan.Faults.DirectPorts.GetValueOrDefault(node.Name) is not { } ports
        ? GetAddress(node)
        : (plan.Tls is { HasPlaintextPorts: true }
            ? new NodeAddress($"{plan.DirectAddress}", ports.TlsPort!.Value, ports.BusPort ?? 0, ports.Port)
            : new NodeAddress($"{plan.DirectAddress}", ports.Port, ports.BusPort ?? 0)) with { AgentPort = ports.AgentPort ?? 0 };

    /// <summary>Returns the endpoints on which the nodes listen, keyed by their announced endpoints.</summary>
    public Dictionary<RedisEndpoint, RedisEndpoint> GetDirectEndpoints() =>
        plan.Nodes.ToDictionary(node => GetAddress(node).Endpoint, node => GetDirectAddress(node).Endpoint);

    public async Task<string?> GetPasswordAsync(CancellationToken cancellationToken) =>
        plan.Resource.PasswordParameter is { } parameter
            ? await ResolvePasswordAsync(parameter, cancellationToken).ConfigureAwait(false)
            : null;

    /// <summary>
    /// Waits until a node's ports are free. Persistent nodes don't wait, because they may still be running from an earlier run.
    /// </summary>
    public Task WaitForPortsUnlessPersistentAsync(IRedisNodeResource node, CancellationToken cancellationToken) =>
        plan.IsPersistent && plan.Nodes.Contains(node) ? Task.CompletedTask : WaitForPortsAsync(node, cancellationToken);

    /// <summary>Waits until a node's ports are free.</summary>
    /// <exception cref="DistributedApplicationException">A port is still in use after the timeout.</exception>
    public Task WaitForPortsAsync(IRedisNodeResource node, CancellationToken cancellationToken) => WaitForPortsAsync(
        node, () => GetDirectAddress(node).Ports.Cast<int?>().FirstOrDefault(port => !FreePorts.IsFree(port!.Value)), cancellationToken);

    /// <summary>Waits until <paramref name="findBusyPort"/> no longer returns a port.</summary>
    /// <exception cref="DistributedApplicationException">A port is still in use after the timeout.</exception>
    public async Task WaitForPortsAsync(IRedisNodeResource node, Func<int?> findBusyPort, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (findBusyPort() is { } port)
        {
            if (time.GetElapsedTime(start) > PortTimeout)
            {
                // Log the error here too, because Aspire writes the exception only to the node's own console log.
                var error = $"{node.Name} can't listen on port {port} because it is in use. Free the port or choose another.";
                HostingLog.NodeNotStarted(logger, plan.Name, error);
                throw new DistributedApplicationException(error);
            }

            await Task.Delay(PortPollInterval, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<string> ResolvePasswordAsync(ParameterResource parameter, CancellationToken cancellationToken)
    {
        var password = await parameter.GetValueAsync(cancellationToken).ConfigureAwait(false);
        return PasswordRules.Validate(password) is { } error
            ? throw new DistributedApplicationException($"The password of {plan.Name} (parameter {parameter.Name}) {error}.")
            : password!;
    }

    private string GetTlsDirectory(IRedisNodeResource node) => plan.Decision.IsContainer
        ? NodeConfiguration.ContainerConfigurationDirectory
        : Path.Combine(
            (plan.DrillServers.Contains(node) ? plan.SessionDirectory : plan.KeyDirectory).GetNodePath(node.Name),
            Agents is null ? "" : LocalAgent.SettingsDirectory);
}

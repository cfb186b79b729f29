using NodeAgent.Core.Settings;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Publishing.Agent;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Describes the deployed nodes of a topology, independently of the container platform.</summary>
/// <remarks>
/// Nodes are addressed by host name because their IP addresses can change. They can start in any order. Their agents wait for each other,
/// form and repair the topology, and fail over before a node shuts down.
/// </remarks>
/// <param name="Topology">The topology resource.</param>
/// <param name="Groups">The data nodes, followed by the sentinels if the topology has any.</param>
internal sealed record TopologyDeployment(RedisTopologyResource Topology, IReadOnlyList<NodeGroup> Groups)
{
    private const int ServerPort = 6379;
    private const int SentinelPort = 26_379;

    /// <summary>
    /// The offset from the client port to the cluster bus port. This matches the Redis default, which operators expect when they configure
    /// firewalls.
    /// </summary>
    private const int BusOffset = 10_000;

    /// <summary>The ID of the user that runs the server in the official Redis and Valkey images and in the RaftNode image.</summary>
    private const int User = 999;

    /// <summary>The names of the environment variables that pass secrets to a node.</summary>
    public const string PasswordVariable = "REDIS_PASSWORD";
    public const string PeerSecretVariable = "PEER_SECRET";

    /// <summary>Gets the secret parameters that every node needs, keyed by environment variable name.</summary>
    public IReadOnlyDictionary<string, ParameterResource> Secrets { get; } = GetSecrets(Topology);

    /// <summary>Gets the names of all nodes.</summary>
    public IReadOnlyList<string> Nodes { get; } = [.. Groups.SelectMany(group => group.Nodes)];

    /// <summary>Gets the group of nodes that are listed in the connection string.</summary>
    public NodeGroup Seeds => Groups[^1];

    /// <summary>Gets the counts that the nodes read at run time, or null if they can't be resized while they run.</summary>
    public TopologyShape? Shape { get; private init; }

    /// <summary>Gets the name of the Kubernetes Service that leads to the primary, or null if the topology has no such Service.</summary>
    public string? PrimaryService { get; private init; }

    /// <summary>Creates the deployment description for a topology.</summary>
    /// <param name="topology">The topology resource.</param>
    /// <param name="canResize">Whether the target can give running nodes a new size.</param>
    public static TopologyDeployment Create(RedisTopologyResource topology, bool canResize = false)
    {
        var shape = topology.Shape;

        // Kubernetes and Azure require lowercase names.
        var name = topology.Name.ToLowerInvariant();
        var names = shape.NodeNames(name);
        var servers = names.Take(shape.DataNodes - shape.Spares).ToArray();
        var sentinels = names.Skip(shape.DataNodes).ToArray();
        var shards = ICustomPublishing.For(topology).Shards;
        var counts = new TopologyShape(servers.Length, sentinels.Length, (servers.Length / shards) - 1 ?? 0);
        bool IsResizable(AgentSettings settings) => canResize && settings.Kind != NodeKind.Standalone;

        NodeGroup Group(string group, string[] nodes, bool isSentinel)
        {
            var ports = new NodePorts(isSentinel ? SentinelPort : ServerPort, shape.HasBus && !isSentinel ? ServerPort + BusOffset : null);
            var settings = NodeSettings.Create(new(nodes[0], topology.Settings.CommandInContainer, topology, isSentinel), ports);

            // The settings of a resizable topology contain no counts, so that a resize doesn't change them and restart the nodes.
            settings = settings with
            {
                Shape = IsResizable(settings) ? null : counts,
                Launcher = $"sh {NodeGroup.ScriptDirectory}/{group}.sh",
            };
            return new NodeGroup(group, nodes, ports, topology.Settings.PublishedImage.ToString(), User, settings);
        }

        var first = Group(name, servers, isSentinel: false);
        NodeGroup[] groups = sentinels.Length == 0 ? [first] : [first, Group($"{name}-sentinel", sentinels, isSentinel: true)];
        return new TopologyDeployment(topology, groups)
        {
            Shape = IsResizable(first.Settings) ? counts : null,
            PrimaryService = IsResizable(first.Settings) && shards is null ? topology.Publication?.PrimaryServiceName : null,
        };
    }

    private static Dictionary<string, ParameterResource> GetSecrets(RedisTopologyResource topology)
    {
        var secrets = new Dictionary<string, ParameterResource>(StringComparer.Ordinal);
        if (topology.PasswordParameter is { } password)
        {
            secrets.Add(PasswordVariable, password);
        }

        if (topology.Publication?.NodeSecret is { } secret)
        {
            secrets.Add(PeerSecretVariable, secret);
        }

        return secrets
            .Concat(topology.Settings.Users.Select(user => KeyValuePair.Create(NodeSettings.GetPasswordVariable(user), user.Password)))
            .Concat(topology.Settings.Backup?.Secrets.AsEnumerable() ?? [])
            .Concat(topology.Publication?.Certificates?.Secrets.AsEnumerable() ?? [])
            .ToDictionary(StringComparer.Ordinal);
    }
}

/// <summary>Represents a group of nodes that are identical except for their names.</summary>
/// <param name="Name">The name of the group.</param>
/// <param name="Nodes">The host names of the nodes.</param>
/// <param name="Ports">The ports that each node listens on.</param>
/// <param name="Image">The container image, including its tag.</param>
/// <param name="User">The ID of the user that the server runs as.</param>
/// <param name="Settings">The settings of the nodes' agents, except for those of the <see cref="NodePlatform"/>.</param>
internal sealed record NodeGroup(string Name, IReadOnlyList<string> Nodes, NodePorts Ports, string Image, int User, AgentSettings Settings)
{
    /// <summary>The environment variable that holds the node's own name.</summary>
    public const string NameVariable = "NODE";

    /// <summary>The environment variables that list the host names of the data nodes and the sentinels.</summary>
    public const string ServersVariable = "NODE_SERVERS";
    public const string SentinelsVariable = "NODE_SENTINELS";

    /// <summary>The directory in the container where the node script is mounted.</summary>
    public const string ScriptDirectory = "/topology";

    public string ScriptFile => $"{Name}.sh";

    /// <summary>Gets the ports to which only the topology's own nodes connect.</summary>
    public IReadOnlyList<int> PeerPorts =>
        [.. new[] { Settings.BusPort, Settings.PeerTlsPort, AgentSettings.AgentPort }.Where(port => port != 0)];

    /// <summary>Returns the command line that runs the node script with the specified arguments.</summary>
    public IReadOnlyList<string> Command(params ReadOnlySpan<string> arguments) =>
        ["/bin/sh", $"{ScriptDirectory}/{ScriptFile}", .. arguments];
}

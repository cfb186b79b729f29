using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Publishing.Monitoring;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Describes the deployed nodes of a topology, independently of the container platform.</summary>
/// <remarks>
/// Nodes are addressed by host name because their IP addresses can change. They can start in any order. Their scripts wait for each other,
/// form and repair the topology, and fail over before a node shuts down.
/// </remarks>
/// <param name="Topology">The topology resource.</param>
/// <param name="Groups">The data nodes, followed by the sentinels if the topology has any.</param>
internal sealed record TopologyDeployment(RedisTopologyResource Topology, IReadOnlyList<NodeGroup> Groups)
{
    private const int ServerPort = 6379;
    private const int SentinelPort = 26_379;

    /// <summary>The placeholder master port for a TLS replica that has no master yet. No node listens on this port.</summary>
    /// <remarks>Without TLS, such a replica can point at its own port. With TLS, it would block waiting for its own response.</remarks>
    private const int IdleTlsPort = 1;

    /// <summary>
    /// The offset from the client port to the cluster bus port. This matches the Redis default, which operators expect when they configure
    /// firewalls.
    /// </summary>
    private const int BusOffset = 10_000;

    /// <summary>The ID of the user that runs the server in the official Redis and Valkey images and in the RaftNode image.</summary>
    private const int User = 999;

    /// <summary>The names of the environment variables that pass secrets to a node.</summary>
    private const string PasswordVariable = "REDIS_PASSWORD";
    private const string PeerSecretVariable = "PEER_SECRET";

    /// <summary>Maps each script variable that lists host names to the environment variable that can supply its value.</summary>
    private static readonly Dictionary<string, string> PeerVariables = new(StringComparer.Ordinal)
    {
        ["nodes"] = NodeGroup.PeersVariable,
        ["servers"] = NodeGroup.ServersVariable,
        ["sentinels"] = NodeGroup.SentinelsVariable,
    };

    /// <summary>Gets the secret parameters that every node needs, keyed by environment variable name.</summary>
    public IReadOnlyDictionary<string, ParameterResource> Secrets { get; } = GetSecrets(Topology);

    /// <summary>Gets the group of nodes that are listed in the connection string.</summary>
    public NodeGroup Seeds => Groups[^1];

    /// <summary>Gets the counts that the nodes read at run time, or null if they can't be resized while they run.</summary>
    public PublishedShape? Shape { get; private init; }

    /// <summary>Gets the name of the Kubernetes Service that leads to the primary, or null if the topology has no such Service.</summary>
    public string? PrimaryService { get; private init; }

    /// <summary>Creates the deployment description for a topology.</summary>
    /// <param name="topology">The topology resource.</param>
    /// <param name="source">Where the scripts get the nodes' host names.</param>
    public static TopologyDeployment Create(RedisTopologyResource topology, NodeListSource source = NodeListSource.Script)
    {
        var shape = topology.Shape;

        // Kubernetes and Azure require lowercase names.
        var name = topology.Name.ToLowerInvariant();
        var names = shape.NodeNames(name);
        var servers = names.Take(shape.DataNodes - shape.Spares).ToArray();
        var sentinels = names.Skip(shape.DataNodes).ToArray();
        RedisNodeContainerResource Node(string node, bool isSentinel) =>
            new(node, topology.Settings.CommandInContainer, topology, isSentinel);
        var serverScript = ICustomPublishing.For(topology).GetScript(Node(servers[0], isSentinel: false));
        if (source == NodeListSource.ShapeFile && serverScript.ResizeParts.Count == 0)
        {
            source = NodeListSource.Script;
        }

        NodeGroup Group(string group, string[] nodes, bool isSentinel)
        {
            var ports = new NodePorts(isSentinel ? SentinelPort : ServerPort, shape.HasBus && !isSentinel ? ServerPort + BusOffset : null);
            var script = BuildScript(Node(nodes[0], isSentinel), nodes, ports, servers, sentinels, source);
            return new NodeGroup(group, nodes, ports, topology.Settings.PublishedImage.ToString(), User, script);
        }

        var isResizable = source == NodeListSource.ShapeFile;
        return new TopologyDeployment(
            topology,
            sentinels.Length == 0
                ? [Group(name, servers, isSentinel: false)]
                : [Group(name, servers, isSentinel: false), Group($"{name}-sentinel", sentinels, isSentinel: true)])
        {
            Shape = isResizable ? new(servers.Length, sentinels.Length, (servers.Length / serverScript.Shards) - 1 ?? 0) : null,
            PrimaryService = isResizable && serverScript.Shards is null ? topology.Publication?.PrimaryServiceName : null,
        };
    }

    private static string BuildScript(
        RedisNodeContainerResource node, string[] nodes, NodePorts ports, string[] servers, string[] sentinels, NodeListSource source)
    {
        var topology = node.Topology;
        var idlePort = topology.Settings.Tls == true ? IdleTlsPort : ServerPort;
        var configuration = new NodeConfiguration
        {
            // Node-specific values are written as shell variables, which the node's script expands at startup.
            Address = new NodeAddress("$address", ports.Port, ports.BusPort ?? 0),
            Name = "$announced_host",
            Directory = NodeConfiguration.ContainerDataDirectory,
            IsContainer = true,
            Password = topology.PasswordParameter is null ? null : "$password",
            Users = [.. topology.Settings.Users.Select(
                user => new NodeUser(user.Name, NodeScript.Escape(user.Rules), $"$(secret {GetPasswordVariable(user)})"))],
            TlsDirectory = topology.Settings.Tls == true ? PublishedCertificates.Directory : null,
            PeerSecret = topology.PeerSecret is null ? null : "$peer_secret",
            Master = node.IsSentinel ? null : new NodeAddress("$(initial_master)", idlePort),
            Snapshots = topology.Settings.Snapshots,
            Extra = [.. RaftNodeMetrics.GetDefaults(topology.Settings).Concat(topology.Settings.GetExtraLines()).Select(
                line => KeyValuePair.Create(NodeScript.Escape(line.Key), NodeScript.Escape(line.Value)))],
        };
        var script = ICustomPublishing.For(topology).GetScript(node);
        if (script.Parts.Contains(NodeScript.Records) && configuration.Extra.Any(IsAclRenamed))
        {
            throw new DistributedApplicationException(
                $"{topology.Name} can't be published with the ACL command renamed or disabled, because its nodes use that command to "
                + "find the one that has the latest writes. Remove the rename-command setting, and give your apps users without +acl.");
        }

        script = source == NodeListSource.Variables ? script with { Imports = PeerVariables } : script;
        string[] resize = source == NodeListSource.ShapeFile ? [NodeScript.Shape, .. script.ResizeParts] : [];

        // A script that reads a shape file contains no counts, so that a resize doesn't change it and restart the nodes.
        KeyValuePair<string, string>[] members = source == NodeListSource.ShapeFile
            ? [new("server_group", topology.Name.ToLowerInvariant())]
            :
            [
                new("nodes", string.Join(' ', nodes)),
                new("servers", string.Join(' ', servers)),
                new("sentinels", string.Join(' ', sentinels)),
                new("masters", $"{script.Shards ?? 1}"),
            ];
        string[] server = topology.Settings.RaftNode == true ? [NodeScript.RaftNode] : [];
        string[] tls = configuration.TlsDirectory is null ? [] : [NodeScript.Tls];
        return (script with { Parts = [.. server, .. script.Parts, .. resize, .. tls] }).Write(
            $"Starts a node of {topology.Name}, then forms and repairs the topology. Usage: "
            + $"sh FILE [start|{NodeScript.Ready}|{NodeScript.Alive}|{NodeScript.Leave}"
            + (script.Parts.Contains(NodeScript.Records) ? $"|{NodeScript.Promote}" : string.Empty)
            + (resize is [] ? "]." : $"|{NodeScript.Resized}]."),
            [
                .. members,
                new("port", $"{ports.Port}"),
                new("server", node.Entrypoint!),
                new("arguments", string.Join(' ', topology.GetArguments(node))),
                new("server_port", $"{ServerPort}"),
                new("idle_port", $"{idlePort}"),
                new("sentinel_port", $"{SentinelPort}"),
                new("availability_seconds", topology.Settings.AvailabilityAfter is { } wait ? $"{Math.Ceiling(wait.TotalSeconds)}" : ""),
                new("user_passwords", string.Join(' ', topology.Settings.Users.Select(GetPasswordVariable))),
            ],
            topology.BuildConfiguration(node, configuration));
    }

    private static bool IsAclRenamed(KeyValuePair<string, string> line) =>
        line.Key.Equals("rename-command", StringComparison.OrdinalIgnoreCase)
        && line.Value.StartsWith("acl ", StringComparison.OrdinalIgnoreCase);

    private static Dictionary<string, ParameterResource> GetSecrets(RedisTopologyResource topology)
    {
        var secrets = new Dictionary<string, ParameterResource>(StringComparer.Ordinal);
        if (topology.PasswordParameter is { } password)
        {
            secrets.Add(PasswordVariable, password);
        }

        if (topology.PeerSecret is { } secret)
        {
            secrets.Add(PeerSecretVariable, secret);
        }

        return secrets.Concat(topology.Settings.Users.Select(user => KeyValuePair.Create(GetPasswordVariable(user), user.Password)))
            .Concat(topology.Settings.Backup?.Secrets.AsEnumerable() ?? [])
            .Concat(topology.Publication?.Certificates?.Secrets.AsEnumerable() ?? [])
            .ToDictionary(StringComparer.Ordinal);
    }

    private static string GetPasswordVariable(TopologyUser user) => $"PASSWORD_OF_{PublishedApplication.GetVariableName(user.Name)}";
}

/// <summary>Represents a group of nodes that are identical except for their names.</summary>
/// <param name="Name">The name of the group.</param>
/// <param name="Nodes">The host names of the nodes.</param>
/// <param name="Ports">The ports that each node listens on.</param>
/// <param name="Image">The container image, including its tag.</param>
/// <param name="User">The ID of the user that the server runs as.</param>
/// <param name="Script">
/// The entrypoint script of each container. The script reads the node's name from the <c>NODE</c> environment variable.
/// </param>
internal sealed record NodeGroup(string Name, IReadOnlyList<string> Nodes, NodePorts Ports, string Image, int User, string Script)
{
    /// <summary>The environment variable that holds the node's own name.</summary>
    public const string NameVariable = "NODE";

    /// <summary>The environment variables that list the host names of the node's group, the data nodes and the sentinels.</summary>
    public const string PeersVariable = "NODE_GROUP";
    public const string ServersVariable = "NODE_SERVERS";
    public const string SentinelsVariable = "NODE_SENTINELS";

    /// <summary>The directory in the container where the node script is mounted.</summary>
    public const string ScriptDirectory = "/topology";

    public string ScriptFile => $"{Name}.sh";

    /// <summary>Returns the command line that runs the node script with the specified arguments.</summary>
    public IReadOnlyList<string> Command(params ReadOnlySpan<string> arguments) =>
        ["/bin/sh", $"{ScriptDirectory}/{ScriptFile}", .. arguments];
}

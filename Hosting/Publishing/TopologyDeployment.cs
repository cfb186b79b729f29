using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// The nodes of a topology where they live for good, whatever runs the containers there. Each is reached by its name, since addresses
/// change. All start at once and in any order: their scripts wait for each other, form the topology, mend it, and hand over before a node
/// ends.
/// </summary>
/// <param name="Topology">The topology.</param>
/// <param name="Groups">The servers that hold data, and the sentinels where there are some.</param>
internal sealed record TopologyDeployment(RedisTopologyResource Topology, IReadOnlyList<NodeGroup> Groups)
{
    private const int ServerPort = 6379;
    private const int SentinelPort = 26_379;

    /// <summary>
    /// The port of the master of a server with TLS that is to copy nothing yet. In clear text such a server may name itself; with TLS it
    /// would then block on its own answer. No node listens at this port.
    /// </summary>
    private const int IdleTlsPort = 1;

    /// <summary>
    /// The offset of the bus port from the client port. It is Redis's default, which operators expect when they open ports by hand.
    /// </summary>
    private const int BusOffset = 10_000;

    /// <summary>The user in the official images of Redis and Valkey, and in that of RaftNode.</summary>
    private const int User = 999;

    /// <summary>The variables of the environment in which a node finds its secrets.</summary>
    private const string PasswordVariable = "REDIS_PASSWORD";
    private const string PeerSecretVariable = "PEER_SECRET";

    /// <summary>The script variables that list host names, with the environment variable that can provide each.</summary>
    private static readonly Dictionary<string, string> PeerVariables = new(StringComparer.Ordinal)
    {
        ["nodes"] = NodeGroup.PeersVariable,
        ["servers"] = NodeGroup.ServersVariable,
        ["sentinels"] = NodeGroup.SentinelsVariable,
    };

    /// <summary>The secrets of every node, by the variables of the environment that hold them.</summary>
    public IReadOnlyDictionary<string, ParameterResource> Secrets { get; } = SecretsOf(Topology);

    /// <summary>The servers in the connection string.</summary>
    public NodeGroup Seeds => Groups[^1];

    /// <summary>Describes the published nodes of a topology.</summary>
    /// <param name="topology">The topology.</param>
    /// <param name="readsPeersFromVariables">Whether the scripts read the nodes' host names from environment variables.</param>
    public static TopologyDeployment Of(RedisTopologyResource topology, bool readsPeersFromVariables = false)
    {
        var shape = topology.Shape;

        // Kubernetes and Azure take small letters only.
        var name = topology.Name.ToLowerInvariant();
        var names = shape.NodeNames(name);
        var servers = names.Take(shape.DataNodes - shape.Spares).ToArray();
        var sentinels = names.Skip(shape.DataNodes).ToArray();
        NodeGroup Group(string group, string[] nodes, bool isSentinel)
        {
            var node = new RedisNodeContainerResource(nodes[0], topology.Settings.CommandInContainer, topology, isSentinel);
            var ports = new NodePorts(isSentinel ? SentinelPort : ServerPort, shape.HasBus && !isSentinel ? ServerPort + BusOffset : null);
            var script = ScriptOf(node, nodes, ports, servers, sentinels, readsPeersFromVariables);
            return new NodeGroup(group, nodes, ports, topology.Settings.PublishedImage.ToString(), User, script);
        }

        return new TopologyDeployment(
            topology,
            sentinels.Length == 0
                ? [Group(name, servers, isSentinel: false)]
                : [Group(name, servers, isSentinel: false), Group($"{name}-sentinel", sentinels, isSentinel: true)]);
    }

    private static string ScriptOf(
        RedisNodeContainerResource node, string[] nodes, NodePorts ports, string[] servers, string[] sentinels, bool importsPeers)
    {
        var topology = node.Topology;
        var idlePort = topology.Settings.Tls == true ? IdleTlsPort : ServerPort;
        var configuration = new NodeConfiguration
        {
            // The script of a node fills in what only the node knows.
            Address = new NodeAddress("$address", ports.Port, ports.BusPort ?? 0),
            Name = "$node",
            Directory = NodeConfiguration.ContainerDataDirectory,
            IsContainer = true,
            Password = topology.PasswordParameter is null ? null : "$password",
            Users = [.. topology.Settings.Users.Select(
                user => new NodeUser(user.Name, NodeScript.Literal(user.Rules), $"$(secret {VariableOf(user)})"))],
            TlsDirectory = topology.Settings.Tls == true ? PublishedCertificates.Directory : null,
            PeerSecret = topology.PeerSecret is null ? null : "$peer_secret",
            Master = node.IsSentinel ? null : new NodeAddress("$(believed_master)", idlePort),
            Snapshots = topology.Settings.Snapshots,
            Extra = [.. topology.Settings.ExtraLines().Select(
                line => KeyValuePair.Create(NodeScript.Literal(line.Key), NodeScript.Literal(line.Value)))],
        };
        var script = importsPeers ? topology.ScriptOf(node) with { Imports = PeerVariables } : topology.ScriptOf(node);
        string[] server = topology.Settings.RaftNode == true ? [NodeScript.RaftNode] : [];
        string[] tls = configuration.TlsDirectory is null ? [] : [NodeScript.Tls];
        return (script with { Parts = [.. server, .. script.Parts, .. tls] }).Write(
            $"Starts a node of {topology.Name}, forms the topology with the others and mends it: "
            + $"sh FILE [start|{NodeScript.Ready}|{NodeScript.Alive}|{NodeScript.Leave}].",
            [
                new("nodes", string.Join(' ', nodes)),
                new("port", $"{ports.Port}"),
                new("server", node.Entrypoint!),
                new("arguments", string.Join(' ', topology.ArgumentsOf(node))),
                new("servers", string.Join(' ', servers)),
                new("server_port", $"{ServerPort}"),
                new("idle_port", $"{idlePort}"),
                new("sentinels", string.Join(' ', sentinels)),
                new("sentinel_port", $"{SentinelPort}"),
                new("user_passwords", string.Join(' ', topology.Settings.Users.Select(VariableOf))),
            ],
            topology.ConfigurationOf(node, configuration));
    }

    private static Dictionary<string, ParameterResource> SecretsOf(RedisTopologyResource topology)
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

        return secrets.Concat(topology.Settings.Users.Select(user => KeyValuePair.Create(VariableOf(user), user.Password)))
            .Concat(topology.Publication?.Certificates?.Secrets.AsEnumerable() ?? [])
            .ToDictionary(StringComparer.Ordinal);
    }

    private static string VariableOf(TopologyUser user) => $"PASSWORD_OF_{PublishedApplication.VariableOf(user.Name)}";
}

/// <summary>Nodes of one sort, which differ in nothing but their names.</summary>
/// <param name="Name">The name of the group.</param>
/// <param name="Nodes">The names of the nodes, by which they are reached.</param>
/// <param name="Ports">The ports at which each of them listens.</param>
/// <param name="Image">The image, with its tag.</param>
/// <param name="User">The number of the user that the server runs as.</param>
/// <param name="Script">The script that is the start of each container. It finds the name of its node in the variable <c>NODE</c>.</param>
internal sealed record NodeGroup(string Name, IReadOnlyList<string> Nodes, NodePorts Ports, string Image, int User, string Script)
{
    /// <summary>The variable of the environment in which a node finds its own name.</summary>
    public const string NameVariable = "NODE";

    /// <summary>The variables that list the hosts of the node's group, of the data nodes, and of the sentinels.</summary>
    public const string PeersVariable = "NODE_GROUP";
    public const string ServersVariable = "NODE_SERVERS";
    public const string SentinelsVariable = "NODE_SENTINELS";

    /// <summary>The file name of the script, and its folder in the container.</summary>
    public const string ScriptDirectory = "/topology";

    public string ScriptFile => $"{Name}.sh";

    /// <summary>The call of the script.</summary>
    public IReadOnlyList<string> Command(params ReadOnlySpan<string> arguments) =>
        ["/bin/sh", $"{ScriptDirectory}/{ScriptFile}", .. arguments];
}

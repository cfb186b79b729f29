using System.Text.Json.Serialization;
using RedisLib;

namespace NodeAgent.Core.Settings;

/// <summary>Specifies what a node does in its topology.</summary>
internal enum NodeKind
{
    Standalone,

    /// <summary>A server of a master-replica topology.</summary>
    Replication,

    /// <summary>A server that sentinels monitor.</summary>
    Monitored,
    Sentinel,
    Cluster,
    Raft,
}

/// <summary>Holds the settings that the AppHost gives to a node. Published settings contain no secrets.</summary>
internal sealed record AgentSettings
{
    /// <summary>
    /// The placeholders in <see cref="Configuration"/> for the node's IP address, its announced host and the node secret.
    /// </summary>
    public const string AddressToken = "@address@";
    public const string HostToken = "@host@";
    public const string SecretToken = "@secret@";

    /// <summary>The port on which deployed agents listen for each other.</summary>
    public const int AgentPort = 6390;

    /// <summary>How long after its last message a closed connection counts as an exit. Firewalls also close idle connections.</summary>
    public static readonly TimeSpan ExitEvidenceTime = TimeSpan.FromSeconds(15);

    /// <summary>The placeholder address from which a server replicates while no primary is known. Nothing listens on it.</summary>
    public static readonly RedisEndpoint Nowhere = new("127.0.0.1", 1);

    public required NodeKind Kind { get; init; }

    /// <summary>Gets the name of the topology. Its servers are named NAME-1, NAME-2 and so on, and its sentinels NAME-sentinel-1.</summary>
    public required string Topology { get; init; }

    /// <summary>Gets the size of the topology, or null if the nodes read it while they run.</summary>
    public TopologyShape? Shape { get; init; }

    /// <summary>Gets the server's executable, followed by the arguments that come after the path of its configuration file.</summary>
    public IReadOnlyList<string> Command { get; init; } = [];

    /// <summary>Gets the port for clients.</summary>
    public int Port { get; init; }

    /// <summary>Gets the port of the cluster bus or of the Raft transport, or 0 if there is none.</summary>
    public int BusPort { get; init; }

    /// <summary>Gets a value indicating whether <see cref="Port"/> requires TLS.</summary>
    public bool UsesTls { get; init; }

    /// <summary>Gets the TLS port of a cluster node whose <see cref="Port"/> doesn't use TLS, or 0.</summary>
    public int PeerTlsPort { get; init; }

    public bool IsRaftNode { get; init; }

    /// <summary>Gets the generated lines of the server's configuration file, without credentials or a role.</summary>
    public IReadOnlyList<string> Configuration { get; init; } = [];

    /// <summary>Gets the user's lines, which follow the generated ones. Placeholders aren't replaced in them.</summary>
    public IReadOnlyList<string> UserConfiguration { get; init; } = [];

    public IReadOnlyList<AgentUser> Users { get; init; } = [];

    /// <summary>Gets the name under which sentinels monitor the primary.</summary>
    public string ServiceName { get; init; } = "";

    /// <summary>Gets the time for which a primary can be silent before it's replaced.</summary>
    public TimeSpan DetectionTime { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan FailoverTimeout { get; init; }

    /// <summary>Gets the time after which the best reachable copy is promoted although it may lack writes, or null to wait.</summary>
    public TimeSpan? AvailabilityAfter { get; init; }

    /// <summary>Gets the time for which the previous password still works after all nodes have the new one.</summary>
    public TimeSpan PasswordOverlap { get; init; }

    /// <summary>Gets a value indicating whether nodes have no IP addresses that others can reach, as in Azure Container Apps.</summary>
    public bool ConnectsByName { get; init; }

    /// <summary>Gets the start of the command line with which an operator runs a node command, for messages.</summary>
    public string Launcher { get; init; } = "";

    /// <summary>Gets the settings of a node that an AppHost runs, or null if the node is deployed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LocalSettings? Local { get; init; }

    /// <summary>Returns the <see cref="PeerTlsPort"/> of the node whose client port is <paramref name="port"/>.</summary>
    public int GetPeerTlsPort(int port) =>
        PeerTlsPort != 0 && Local?.FindNode(port) is { } name ? Local.Peers[name].SecondServer : PeerTlsPort;

    /// <summary>Returns what an operator runs to promote a node, for messages.</summary>
    public string GetPromoteCommand() => Local is null ? $"{Launcher} promote" : "fail-over-to-this";
}

/// <summary>Represents an ACL user that the AppHost declares.</summary>
/// <param name="Name">The name of the user.</param>
/// <param name="Rules">The ACL rules, without a password.</param>
/// <param name="PasswordVariable">The environment variable that holds the password.</param>
internal sealed record AgentUser(string Name, string Rules, string PasswordVariable);

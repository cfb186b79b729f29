using System.Text;
using NodeAgent.Core.Settings;
using RedisLib.Resp;

namespace RedisTopologies.Hosting.Publishing.Agent;

/// <summary>Finds the user's server settings with which a published node wouldn't work.</summary>
internal static class SettingConflicts
{
    /// <summary>The prefix of the ACL users that the agent creates.</summary>
    private const string UserPrefix = "topology-";

    private const string UserAdvice = $"User names that start with {UserPrefix} are reserved for the nodes. Rename the user.";

    /// <summary>Throws if a setting conflicts. The message names the setting, but not its value, which can be a secret.</summary>
    /// <exception cref="DistributedApplicationException">A setting conflicts with the agent or with the other nodes.</exception>
    public static void Reject(TopologyDeployment deployment)
    {
        var (topology, settings) = (deployment.Topology, deployment.Groups[0].Settings);
        var generated = settings.Configuration.Select(Split).ToArray();
        var conflicts = settings.UserConfiguration.Select(Split)
            .Where(line => line.Length > 1 && !Array.Exists(generated, own => own.SequenceEqual(line, StringComparer.Ordinal)))
            .Select(line => (
                Setting: line[0] is "rename-command" or "user" ? $"{line[0]} {line[1]}" : line[0],
                Advice: FindAdvice(line[0], line[1..], settings, topology.PasswordParameter is not null)))
            .Concat(settings.Users.Select(user => (Setting: $"user {user.Name}", Advice: IsReserved(user.Name) ? UserAdvice : null)))
            .Where(conflict => conflict.Advice is not null)
            .Select(conflict => $"{topology.Name} can't be published with the setting '{conflict.Setting}'. {conflict.Advice}")
            .ToArray();
        if (conflicts.Length > 0)
        {
            throw new DistributedApplicationException(string.Join('\n', conflicts));
        }
    }

    private static string? FindAdvice(string name, string[] values, AgentSettings node, bool hasPassword) => (name, values[0]) switch
    {
        ("bind", _) when !values.Any(address => address.TrimStart('-') is "*" or "0.0.0.0") =>
            "A node must listen on all addresses of its container. Remove the setting.",
        ("port", _) => "Apps and other nodes connect to the standard port. Remove the setting.",
        ("tls-port", var port) when port != "0" || node.UsesTls || node.PeerTlsPort != 0 =>
            "Apps and other nodes connect to the standard ports. Remove the setting, and call WithTls() if you need TLS.",
        ("tls-auth-clients", "yes") when node.UsesTls => "Apps connect without a client certificate. Remove the setting.",
        ("tls-replication" or "tls-cluster", "no") when node.UsesTls && node.Kind != NodeKind.Standalone =>
            "With WithTls(), the nodes must use TLS to connect to each other. Remove the setting.",
        ("daemonize", not "no") or ("supervised", not ("no" or "auto")) =>
            "The node's agent supervises the server, which must stay in the foreground. Remove the setting.",
        ("dir", not "/data/") => "The node's volume is mounted at /data. Remove the setting.",
        ("requirepass", var password) when hasPassword || password.Length > 0 => "Remove the setting, and call WithPassword instead.",
        ("protected-mode", "yes") when !hasPassword => "Without a password, the nodes would reject all clients. Remove the setting.",
        ("aclfile", not "") when node.Kind != NodeKind.Raft =>
            "The deployment doesn't copy an ACL file to the nodes. Remove the setting, and call WithUser instead.",
        ("user", var user) when IsReserved(user) => UserAdvice,
        ("replicaof" or "slaveof", _) when node.Kind != NodeKind.Standalone => "The nodes choose their own primary. Remove the setting.",
        ("masterauth" or "masteruser" or "primaryauth" or "primaryuser", _) when Replicates(node) =>
            "Replicas get their credentials from their agents. Remove the setting.",
        ("replica-announce-ip" or "replica-announce-port" or "slave-announce-ip" or "slave-announce-port", _) when Replicates(node) =>
            "Each node announces its own address. Remove the setting.",
        ("cluster-enabled", var value) when value != "no" || node.Kind == NodeKind.Cluster =>
            "The type of the topology determines whether it's a cluster. Remove the setting.",
        ("rename-command", var command) when IsRequired(command, node) =>
            "The nodes need the command under its usual name. Remove the setting, and give your apps users without that command.",
        _ => node.Kind == NodeKind.Cluster ? FindClusterAdvice(name, node) : null,
    };

    private static string? FindClusterAdvice(string name, AgentSettings node) => name switch
    {
        "cluster-config-file" or "cluster-port" => "The node's agent relies on the default value. Remove the setting.",
        "cluster-announce-ip" or "cluster-announce-hostname" or "cluster-announce-port" or "cluster-announce-tls-port"
            or "cluster-announce-bus-port" => "Each node announces its own address. Remove the setting.",
        _ when node.PeerTlsPort != 0 && name.StartsWith("tls-", StringComparison.Ordinal)
            && node.Configuration.Any(line => Split(line)[0] == name) =>
            "The nodes use their own certificates for the cluster bus. Remove the setting, and call WithTls() if you need TLS.",
        _ => null,
    };

    /// <summary>Determines whether servers send a command to each other, or the agent needs it and can't use a private name.</summary>
    private static bool IsRequired(string command, AgentSettings node) => command switch
    {
        "auth" or "ping" or "info" => true,
        "psync" or "sync" or "replconf" => Replicates(node),
        "publish" or "subscribe" => node.Kind == NodeKind.Monitored,
        "acl" or "client" => node.IsRaftNode && node.Kind != NodeKind.Raft,
        "config" or "replicaof" or "role" => node.IsRaftNode && Replicates(node),
        "raft.info" or "raft.cluster" or "raft.node" or "raft.transfer_leader" => node.Kind == NodeKind.Raft,
        _ => false,
    };

    private static bool Replicates(AgentSettings node) => node.Kind is not (NodeKind.Standalone or NodeKind.Raft);

    private static bool IsReserved(string user) => user.StartsWith(UserPrefix, StringComparison.Ordinal);

    /// <summary>Splits a line as the server does, and converts it to lowercase, except for paths.</summary>
    private static string[] Split(string line) => InlineWords.TrySplit(Encoding.UTF8.GetBytes(line), out var words)
        ? [.. words.Select(Encoding.UTF8.GetString).Select(word => word.StartsWith('/') ? word : word.ToLowerInvariant())]
        : [];
}

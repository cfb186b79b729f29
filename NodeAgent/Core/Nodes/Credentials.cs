using System.Security.Cryptography;
using System.Text;

namespace NodeAgent.Core.Nodes;

/// <summary>
/// Defines the ACL users with which nodes authenticate. The password of each is the secret that is derived from its name.
/// </summary>
internal static class Credentials
{
    /// <summary>The user of the agents. A Raft group replicates its users, so its agents use the default user instead.</summary>
    public const string AgentUser = "topology-agent";

    /// <summary>The user with which sentinels monitor servers and each other. It can't change a server's role.</summary>
    public const string SentinelUser = "topology-sentinel";

    /// <summary>The user with which replicas copy a primary. Only a primary has it, with a password that is specific to its term.</summary>
    public const string ReplicaUser = "topology-replica";

    /// <summary>Returns the hash of a password in the form that ACL rules use.</summary>
    public static string Hash(string password) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(password)));
}

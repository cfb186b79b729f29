namespace RedisTopologies.Hosting.Configuration;

/// <summary>An ACL user of all nodes of a topology.</summary>
/// <param name="Name">The name with which clients sign in.</param>
/// <param name="Rules">The user's rights, as words of a line of redis.conf.</param>
/// <param name="Password">The parameter that holds its password.</param>
internal sealed record TopologyUser(string Name, string Rules, ParameterResource Password);

/// <summary>An ACL user with the value of its password, for a node's file.</summary>
internal sealed record NodeUser(string Name, string Rules, string Password)
{
    /// <summary>
    /// The commands with which clients connect and find the nodes. They follow the user's rules, since <c>-@dangerous</c> takes some away.
    /// </summary>
    public const string ClientRules = "+ping +echo +role +info +command +readonly +readwrite +asking +cluster|slots +cluster|nodes "
        + "+cluster|shards +cluster|info +client|setname +client|id +client|tracking +client|caching";

    /// <summary>The read-only SENTINEL subcommands with which clients find the primary and its replicas.</summary>
    public const string SentinelQueries =
        "+sentinel|get-master-addr-by-name +sentinel|master +sentinel|masters +sentinel|replicas +sentinel|slaves +sentinel|sentinels";

    public void AddTo(ConfigurationText text, string rules) =>
        text.Add("user", $"{Name} on {ConfigurationText.Quote($">{Password}")} {rules}");

    /// <summary>The name alone: the password is a secret.</summary>
    public override string ToString() => Name;
}

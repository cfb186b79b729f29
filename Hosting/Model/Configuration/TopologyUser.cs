namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Represents an ACL user that is defined on all nodes of a topology.</summary>
/// <param name="Name">The user name.</param>
/// <param name="Rules">The user's ACL rules, formatted for redis.conf.</param>
/// <param name="Password">The parameter that provides the user's password.</param>
internal sealed record TopologyUser(string Name, string Rules, ParameterResource Password);

/// <summary>Represents an ACL user with a resolved password, ready to be written to a node's configuration file.</summary>
internal sealed record NodeUser(string Name, string Rules, string Password)
{
    /// <summary>
    /// The ACL rules that allow the commands clients need to connect and discover nodes. They are appended after the user's rules because
    /// <c>-@dangerous</c> removes some of these commands.
    /// </summary>
    public const string ClientRules = "+ping +echo +role +info +command +readonly +readwrite +asking +cluster|slots +cluster|nodes "
        + "+cluster|shards +cluster|info +client|setname +client|id +client|tracking +client|caching";

    /// <summary>
    /// The ACL rules that allow the read-only <c>SENTINEL</c> subcommands that clients use to discover the primary and its replicas.
    /// </summary>
    public const string SentinelQueries =
        "+sentinel|get-master-addr-by-name +sentinel|master +sentinel|masters +sentinel|replicas +sentinel|slaves +sentinel|sentinels";

    public void AddTo(ConfigFileBuilder text, string rules) =>
        text.Add("user", $"{Name} on {ConfigFileBuilder.Quote($">{Password}")} {rules}");

    /// <summary>Returns only the user name, so that the password isn't exposed.</summary>
    public override string ToString() => Name;
}

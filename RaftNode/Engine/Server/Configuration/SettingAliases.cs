namespace RaftNode.Server.Configuration;

/// <summary>Maps the setting names of other Redis and Valkey versions to the equivalent settings of this server.</summary>
internal static class SettingAliases
{
    private static readonly Dictionary<string, string> Names = new(StringComparer.OrdinalIgnoreCase)
    {
        // Names used by Redis 2.2 and 2.4.
        ["hash-max-zipmap-entries"] = "hash-max-listpack-entries",
        ["hash-max-zipmap-value"] = "hash-max-listpack-value",

        // Names used by Valkey 8.0 and later.
        ["primaryauth"] = "masterauth",
        ["primaryuser"] = "masteruser",

        // Names used by Valkey 8.1 and later.
        ["commandlog-execution-slower-than"] = "slowlog-log-slower-than",
        ["commandlog-slow-execution-max-len"] = "slowlog-max-len",
    };

    public static IEnumerable<string> All => Names.Keys;

    /// <summary>Returns the name that this server uses for a setting.</summary>
    public static string Resolve(string name) => Names.GetValueOrDefault(name, name);

    /// <summary>
    /// Returns the legacy alias that redis-server 7.0 lists for a setting, or null if there is none. CONFIG GET patterns don't match any
    /// other alias.
    /// </summary>
    public static string? GetListedAlias(string name) =>
        name == "busy-reply-threshold" ? "lua-time-limit"
        : name.Contains("replica") && name is not ("replica-announced" or "tls-replication") ? name.Replace("replica", "slave")
        : name.Contains("listpack") ? name.Replace("listpack", "ziplist") : null;
}

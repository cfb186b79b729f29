namespace RaftNode.Server.Configuration;

/// <summary>Settings that go by other names in files of other versions, and mean the same.</summary>
internal static class FormerNames
{
    private static readonly Dictionary<string, string> Names = new(StringComparer.OrdinalIgnoreCase)
    {
        // Redis 2.2 and 2.4.
        ["hash-max-zipmap-entries"] = "hash-max-listpack-entries",
        ["hash-max-zipmap-value"] = "hash-max-listpack-value",

        // Valkey from 8.0 on.
        ["primaryauth"] = "masterauth",
        ["primaryuser"] = "masteruser",

        // Valkey from 8.1 on.
        ["commandlog-execution-slower-than"] = "slowlog-log-slower-than",
        ["commandlog-slow-execution-max-len"] = "slowlog-max-len",
    };

    public static IEnumerable<string> All => Names.Keys;

    /// <summary>The name that a setting has here.</summary>
    public static string Today(string name) => Names.GetValueOrDefault(name, name);

    /// <summary>The former name that redis-server 7.0 lists beside today's; null for none. Patterns find no other former name.</summary>
    public static string? Listed(string name) =>
        name == "busy-reply-threshold" ? "lua-time-limit"
        : name.Contains("replica") && name is not ("replica-announced" or "tls-replication") ? name.Replace("replica", "slave")
        : name.Contains("listpack") ? name.Replace("listpack", "ziplist") : null;
}

namespace RaftNode.Acl;

/// <summary>
/// Lists the commands and ACL categories of Redis 8.8, Valkey 9.1, their bundled modules, and Raft mode that this server may not implement.
/// </summary>
/// <remarks>
/// ACL rules can refer to these names, so the same ACL file works on every server. Any other unknown name is an error, because a misspelled
/// rule could leave a command allowed.
/// </remarks>
internal static class UnsupportedCommands
{
    public static readonly string[] Names =
    [
        "asking", "client|import-source", "clusterscan", "commandlog", "hotkeys", "module", "restore-asking", "script|debug", "sentinel",
        "trimslots",

        // Array commands
        "arcount", "ardel", "ardelrange", "arget", "argetrange", "argrep", "arinfo", "arinsert", "arlastitems", "arlen", "armget", "armset",
        "arnext", "arop", "arring", "arscan", "arseek", "arset",

        // Vector set commands
        "vadd", "vcard", "vdim", "vemb", "vgetattr", "vinfo", "vismember", "vlinks", "vrandmember", "vrange", "vrem", "vsetattr", "vsim",
    ];

    private static readonly string[] Prefixes =
    [
        "cluster|", "commandlog|", "hotkeys|", "module|", "raft.", "sentinel|",

        // Module command prefixes
        "_ft.", "bf.", "cf.", "cms.", "ft.", "json.", "search.", "tdigest.", "timeseries.", "topk.", "ts.",
    ];

    private static readonly string[] Categories = ["array", "bloom", "cms", "cuckoo", "json", "search", "tdigest", "timeseries", "topk"];

    public static bool Contains(string name) =>
        Names.Contains(name) || Array.Exists(Prefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>
    /// Determines whether a name, without the <c>@</c> prefix, is a known ACL category for which this server has no commands.
    /// </summary>
    public static bool ContainsCategory(string name) => Categories.Contains(name);
}

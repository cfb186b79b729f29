namespace RaftNode.Acl;

/// <summary>
/// The commands and categories of Redis 8.8, Valkey 9.1, their bundled modules and Raft groups that this server may lack. Rules may name
/// them, so that one ACL file works on all servers. Other unknown names are errors, since a misspelled rule would leave a command allowed.
/// </summary>
internal static class AbsentCommands
{
    public static readonly string[] Names =
    [
        "asking", "client|import-source", "clusterscan", "commandlog", "hotkeys", "module", "restore-asking", "script|debug", "sentinel",
        "trimslots",

        // Arrays
        "arcount", "ardel", "ardelrange", "arget", "argetrange", "argrep", "arinfo", "arinsert", "arlastitems", "arlen", "armget", "armset",
        "arnext", "arop", "arring", "arscan", "arseek", "arset",

        // Vector sets
        "vadd", "vcard", "vdim", "vemb", "vgetattr", "vinfo", "vismember", "vlinks", "vrandmember", "vrange", "vrem", "vsetattr", "vsim",
    ];

    private static readonly string[] Families =
    [
        "cluster|", "commandlog|", "hotkeys|", "module|", "raft.", "sentinel|",

        // Modules
        "_ft.", "bf.", "cf.", "cms.", "ft.", "json.", "search.", "tdigest.", "timeseries.", "topk.", "ts.",
    ];

    private static readonly string[] Categories = ["array", "bloom", "cms", "cuckoo", "json", "search", "tdigest", "timeseries", "topk"];

    public static bool Include(string name) =>
        Names.Contains(name) || Array.Exists(Families, family => name.StartsWith(family, StringComparison.Ordinal));

    /// <summary>Whether a name, without <c>@</c>, is that of a category in which this server has no commands.</summary>
    public static bool IncludeCategory(string name) => Categories.Contains(name);
}

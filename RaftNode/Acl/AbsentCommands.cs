namespace RaftNode.Acl;

/// <summary>
/// The commands of Redis and of Raft groups that a server may lack. Rules may name them, so that one file of users serves all servers.
/// </summary>
internal static class AbsentCommands
{
    private static readonly string[] Names =
    [
        "asking", "client|capa", "client|no-touch", "client|setinfo", "migrate", "module", "restore-asking", "script|debug", "sentinel",
        "waitaof",
    ];

    private static readonly string[] Families = ["cluster|", "module|", "raft.", "sentinel|"];

    public static bool Include(string name) =>
        Names.Contains(name) || Array.Exists(Families, family => name.StartsWith(family, StringComparison.Ordinal));
}

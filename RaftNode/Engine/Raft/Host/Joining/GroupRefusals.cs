namespace RaftNode.Raft.Host.Joining;

/// <summary>The refusals of a group that asking again does not change.</summary>
internal static class GroupRefusals
{
    public const string IdTaken = "ERR node id has already been used in this cluster";
    public const string Removed = "ERR node id was removed from this cluster: its server joins anew with an empty raft.folder";
    public const string TooMany = "ERR the group has as many members as it can have";

    /// <summary>The errors of a server that has another password, an untrusted certificate, or no <c>raft.enabled</c>.</summary>
    private static readonly string[] Beginnings =
        ["WRONGPASS ", "NOAUTH ", "NOPERM ", "ERR AUTH ", "ERR unknown command ", "TLS has failed: its certificate "];

    public static bool IsLasting(string error) =>
        error is IdTaken or Removed or TooMany
            || Array.Exists(Beginnings, beginning => error.StartsWith(beginning, StringComparison.Ordinal));
}

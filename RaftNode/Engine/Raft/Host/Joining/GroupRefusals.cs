namespace RaftNode.Raft.Host.Joining;

/// <summary>Defines the errors for join and address change requests that are permanent, so retrying doesn't help.</summary>
internal static class GroupRefusals
{
    public const string IdTaken = "ERR node id has already been used in this cluster";
    public const string Removed = "ERR node id was removed from this cluster: its server joins anew with an empty raft.folder";
    public const string TooMany = "ERR the group has as many members as it can have";

    /// <summary>
    /// The prefixes of the errors that indicate a password mismatch, an untrusted certificate, or a server without <c>raft.enabled</c>.
    /// </summary>
    private static readonly string[] Beginnings =
        ["WRONGPASS ", "NOAUTH ", "NOPERM ", "ERR AUTH ", "ERR unknown command ", "TLS has failed: its certificate "];

    public static bool IsLasting(string error) =>
        error is IdTaken or Removed or TooMany
            || Array.Exists(Beginnings, beginning => error.StartsWith(beginning, StringComparison.Ordinal));
}

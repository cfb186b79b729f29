namespace RaftNode.Raft.Host.Joining;

/// <summary>Defines the permanent errors that a join or address change request can fail with. Retrying the request doesn't help.</summary>
internal static class JoinErrors
{
    public const string IdTaken = "ERR node id has already been used in this cluster";
    public const string Removed = "ERR node id was removed from this cluster: its server joins anew with an empty raft.folder";
    public const string TooMany = "ERR the group has as many members as it can have";

    /// <summary>
    /// The prefixes of the errors that indicate a password mismatch, an untrusted certificate, or a server without <c>raft.enabled</c>.
    /// </summary>
    private static readonly string[] Prefixes =
        ["WRONGPASS ", "NOAUTH ", "NOPERM ", "ERR AUTH ", "ERR unknown command ", "TLS has failed: its certificate "];

    public static bool IsPermanent(string error) =>
        error is IdTaken or Removed or TooMany
            || Array.Exists(Prefixes, prefix => error.StartsWith(prefix, StringComparison.Ordinal));
}

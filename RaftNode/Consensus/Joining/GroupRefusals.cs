namespace RaftNode.Consensus.Joining;

/// <summary>The refusals of a group that asking again does not change.</summary>
internal static class GroupRefusals
{
    public const string IdTaken = "ERR node id has already been used in this cluster";
    public const string Removed = "ERR node id was removed from this cluster: its server joins anew with an empty raft.folder";
    public const string TooMany = "ERR the group has as many members as it can have";

    /// <summary>How servers begin that do not know whoever asks, or are no servers of a group at all.</summary>
    private static readonly string[] Beginnings = ["WRONGPASS ", "NOAUTH ", "NOPERM ", "ERR AUTH ", "ERR unknown command "];

    /// <summary>Whether an error is one of them.</summary>
    public static bool IsLasting(string error) =>
        error is IdTaken or Removed or TooMany || Array.Exists(Beginnings, beginning => error.StartsWith(beginning, StringComparison.Ordinal));
}

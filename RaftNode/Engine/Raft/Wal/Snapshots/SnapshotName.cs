using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Snapshots;

/// <summary>
/// The names of snapshot files. They contain the position of the snapshot and, while it is not complete, where it comes from.
/// </summary>
internal static class SnapshotName
{
    public const string Prefix = "snapshot-";

    private const string DraftSuffix = ".new";

    public static string Of(LogPosition position) => $"{Prefix}{position.Index:D20}-{position.Term:D20}";

    /// <summary>Whether a file is a snapshot, or was one.</summary>
    public static bool IsComplete(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) && !name.EndsWith(DraftSuffix, StringComparison.Ordinal);

    /// <summary>While it is written. One can be received while another one is taken.</summary>
    public static string OfDraft(LogPosition position, bool isReceived) =>
        $"{Of(position)}{(isReceived ? ".received" : ".taken")}{DraftSuffix}";
}

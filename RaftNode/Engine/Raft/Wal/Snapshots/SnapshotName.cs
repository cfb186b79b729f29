using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Snapshots;

/// <summary>
/// Builds the file names of snapshots. A name contains the snapshot's index and term. A temporary name also shows whether the snapshot was
/// received or taken locally.
/// </summary>
internal static class SnapshotName
{
    public const string Prefix = "snapshot-";

    private const string DraftSuffix = ".new";

    public static string Format(LogPosition position) => $"{Prefix}{position.Index:D20}-{position.Term:D20}";

    /// <summary>
    /// Determines whether a file name belongs to a completed snapshot rather than a temporary file. The contents aren't checked.
    /// </summary>
    public static bool IsComplete(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) && !name.EndsWith(DraftSuffix, StringComparison.Ordinal);

    /// <summary>
    /// Returns the temporary file name for a snapshot that is being written. Received and local snapshots use different names because they
    /// can be written concurrently.
    /// </summary>
    public static string FormatDraft(LogPosition position, bool isReceived) =>
        $"{Format(position)}{(isReceived ? ".received" : ".taken")}{DraftSuffix}";
}

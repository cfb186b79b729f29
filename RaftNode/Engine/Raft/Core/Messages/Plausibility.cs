namespace RaftNode.Raft.Core.Messages;

/// <summary>
/// Detects messages that no sound member sends. The fault is the sender's, so the receiver treats them as lost. Malformed bytes never get
/// here: they end their connection.
/// </summary>
internal static class Plausibility
{
    /// <summary>
    /// The most that a term may be ahead of the receiver's: thirteen years of ten elections a second. Terms never go back, so a term near
    /// the largest number would leave none for elections.
    /// </summary>
    public const long MaxTermsAhead = 1L << 32;

    /// <summary>Whether a member that is in a term can be sent this.</summary>
    public static bool IsPlausible(this RaftMessage message, long term) =>
        message.Term - term <= MaxTermsAhead && (message is not SnapshotRequest snapshot || snapshot.Position.Term <= snapshot.Term);
}

namespace RedisLib.Administration.Migration;

/// <summary>
/// Compares the replication histories of the migration source and target to detect data loss. The methods have no side effects.
/// </summary>
internal static class ReplicationLineage
{
    /// <summary>
    /// Returns whether the source may be missing writes that the target has already replicated. This is false for a Raft group, which keeps
    /// its data across restarts.
    /// </summary>
    /// <remarks>A promoted replica may lack the latest writes, but it is considered older only if it loaded its data from a file.</remarks>
    public static bool IsSourceOlder(ServerState source, ServerState target) => target.HasCopy && !source.IsInGroup
        && (target.IsCopyOf(source) ? target.CopyOffset > source.Offset
            : target.CopyId != source.PreviousId || (source.HasFormerIdFromFile && target.CopyOffset > source.PreviousOffset));

    /// <summary>
    /// Returns whether a writable target holds nothing but an earlier copy of the source, such as after a restart from an RDB file.
    /// </summary>
    public static bool IsUnusedCopy(ServerState source, ServerState target) =>
        target is { IsWritable: true, IsInGroup: false, PreviousId: { } id } && target.Offset == target.PreviousOffset
        && (id == source.StreamId ? target.Offset <= source.Offset : id == source.PreviousId && target.Offset <= source.PreviousOffset);

    /// <summary>Checks whether a writable target is missing data from a retired source.</summary>
    /// <param name="source">The detailed state of the retired source.</param>
    /// <param name="target">The detailed state of the writable target.</param>
    /// <param name="wasFollowing">Whether the target was still a replica after the source was retired.</param>
    /// <returns>A description of the data loss, or null if none was detected.</returns>
    public static string? FindLoss(ServerState source, ServerState target, bool wasFollowing = false)
    {
        if (source.Keys == 0 || source.IsCopyOf(target))
        {
            return null;
        }

        if (target.PreviousId is { } id && id == source.StreamId)
        {
            // Pings and pub/sub messages still advance a retired Raft group's offset, so a promoted target can appear to be behind.
            var isBehind = target.PreviousOffset < source.Offset && (!source.IsInGroup || target.HasFormerIdFromFile);
            return isBehind ? $"its copy ends at offset {target.PreviousOffset} of {source.Offset}" : null;
        }

        // A Raft group records a completed import in its log. Other servers lose that history on restart, so compare key counts.
        return target switch
        {
            { IsInGroup: true, PreviousId: not null } => null,
            { Keys: 0 } => "it is empty",
            { PreviousId: null } when target.Keys < source.Keys && (target.HasNeverCopied || (wasFollowing && !target.IsInGroup)) =>
                $"it was not promoted from a complete copy, and has only {target.Keys} of {source.Keys} keys",
            _ => null,
        };
    }
}

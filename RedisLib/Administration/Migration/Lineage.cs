namespace RedisLib.Administration.Migration;

/// <summary>Compares the replication histories of two sides to find out whether one of them has lost data. Pure.</summary>
internal static class Lineage
{
    /// <summary>Whether the source may lack writes that the target has copied. A Raft group keeps its data through restarts.</summary>
    /// <remarks>A promoted replica doesn't count, although it may lack the last writes, unless it loaded its data from a file.</remarks>
    public static bool IsSourceOlder(ServerState source, ServerState target) => target.HasCopy && !source.IsInGroup
        && (target.IsCopyOf(source) ? target.CopyOffset > source.Offset
            : target.CopyId != source.FormerId || (source.HasFormerIdFromFile && target.CopyOffset > source.FormerOffset));

    /// <summary>Whether a writable target holds only an earlier copy of the source, as after a restart from an RDB file.</summary>
    public static bool IsUnusedCopy(ServerState source, ServerState target) =>
        target is { IsWritable: true, IsInGroup: false, FormerId: { } id } && target.Offset == target.FormerOffset
        && (id == source.StreamId ? target.Offset <= source.Offset : id == source.FormerId && target.Offset <= source.FormerOffset);

    /// <summary>Returns the evidence that a writable target lacks the data of a retired source, or null if there is none.</summary>
    /// <param name="source">The retired source, with details.</param>
    /// <param name="target">The writable target, with details.</param>
    /// <param name="wasFollowing">Whether the target was still a replica when the source was already retired.</param>
    public static string? FindLoss(ServerState source, ServerState target, bool wasFollowing = false)
    {
        if (source.Keys == 0 || source.IsCopyOf(target))
        {
            return null;
        }

        if (target.FormerId is { } id && id == source.StreamId)
        {
            // The stream of a retired group still grows by pings and published messages, so a promoted target may seem behind.
            var isBehind = target.FormerOffset < source.Offset && (!source.IsInGroup || target.HasFormerIdFromFile);
            return isBehind ? $"its copy ends at offset {target.FormerOffset} of {source.Offset}" : null;
        }

        // A group records a completed import in its log. Other servers forget it when they restart, which leaves only the key counts.
        return target switch
        {
            { IsInGroup: true, FormerId: not null } => null,
            { Keys: 0 } => "it is empty",
            { FormerId: null } when target.Keys < source.Keys && (target.HasNeverCopied || (wasFollowing && !target.IsInGroup)) =>
                $"it was not promoted from a complete copy, and has {target.Keys} of {source.Keys} keys",
            _ => null,
        };
    }
}

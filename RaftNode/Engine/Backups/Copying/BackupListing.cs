using RaftNode.Backups.Layout;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Backups.Copying;

/// <summary>Holds the result of listing a Raft group's backup and reading its last log entry.</summary>
/// <param name="Catalog">The objects in the store.</param>
/// <param name="Changed">The objects that were created or modified since the previous listing.</param>
/// <param name="Watermark">The modification time of the last log object. The next listing reports changes from this time onward.</param>
/// <param name="LastIndex">The highest index in the name of any log object, including corrupt objects.</param>
internal sealed record BackupListing(BackupCatalog Catalog, List<BackupObject> Changed, DateTimeOffset? Watermark, long LastIndex)
{
    /// <summary>
    /// Gets the last entry of the last intact log object, or null. The entry's payload refers to the buffer that the object was read into.
    /// </summary>
    public LogEntry? LastEntry { get; private set; }

    /// <summary>Gets the corrupt objects found at the end of the log, with the error for each object.</summary>
    public Dictionary<BackupObject, string> Damage { get; } = [];

    public static async Task<BackupListing> ReadAsync(
        BackupContext context, DateTimeOffset? since, BackupObject[] knownDamage, long logStart, ObjectBuffer buffer)
    {
        List<BackupObject> objects = [], changed = [];
        (long Index, DateTimeOffset? Modified) last = default;
        await context.Archive.ListAsync(context.Group, found =>
        {
            if (BackupObject.Parse(found.Name) is { } parsed)
            {
                objects.Add(parsed);
                last = parsed is LogRange range && range.Last > last.Index ? (range.Last, found.Modified) : last;
                if (found.Modified >= since)
                {
                    changed.Add(parsed);
                }
            }
        });
        var listing = new BackupListing(new BackupCatalog(objects), changed, last.Modified, last.Index);
        listing.Catalog.MarkDamaged(knownDamage);
        await listing.ReadLastEntryAsync(context, logStart, buffer);
        return listing;
    }

    private async Task ReadLastEntryAsync(BackupContext context, long logStart, ObjectBuffer buffer)
    {
        // Stop searching at the start of the leader's log, because earlier entries can't be compared with the log.
        foreach (var range in Catalog.Logs.Where(range => range.Last >= Math.Min(logStart, Catalog.LastIndex))
            .OrderByDescending(range => range.Last))
        {
            try
            {
                LastEntry = (await context.Archive.ReadAsync(context.Group, range, buffer))[^1];
                return;
            }
            catch (BackupException exception) when (exception.IsCorruption)
            {
                Damage[range] = exception.Message;
            }
        }
    }
}

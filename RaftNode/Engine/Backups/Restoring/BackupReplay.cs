using RaftNode.Backups.Layout;
using RaftNode.Persistence.Files;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Entries;

namespace RaftNode.Backups.Restoring;

/// <summary>
/// Restores data to a point in time by loading a snapshot and replaying log entries from a backup. The methods are synchronous, because the
/// data can be accessed by only one thread.
/// </summary>
internal sealed class BackupReplay(BackupArchive archive, string group, BackupCatalog catalog, IStateMachine data, TextWriter output)
{
    private readonly ObjectBuffer _buffer = new();

    /// <summary>
    /// Loads the first intact snapshot in a list and returns its log index. The snapshot is downloaded to a temporary file.
    /// </summary>
    public long Load(IReadOnlyList<BackupSnapshot> snapshots, string temporaryPath)
    {
        for (var i = 0; ; i++)
        {
            try
            {
                Load(snapshots[i], temporaryPath);
                return snapshots[i].Index;
            }
            catch (BackupException error) when (i + 1 < snapshots.Count)
            {
                output.WriteLine($"{error.Message}. Falling back to an earlier snapshot, which restores the same data.");
            }
            catch (BackupException error) when (error.IsCorruption)
            {
                catalog.MarkDamaged(catalog.Objects.OfType<BackupChunk>().Where(chunk => snapshots.Contains(chunk.Snapshot)).ToList());
                throw new BackupException($"{error.Message}. Backup status: {catalog}");
            }
        }
    }

    /// <summary>
    /// Applies the entries after the specified index, stopping before the first entry whose timestamp is later than
    /// <paramref name="until"/>.
    /// </summary>
    public void Execute(long index, long? until)
    {
        foreach (var entry in EntriesAfter(index).TakeWhile(entry => until is null || EntryReader.GetTime(entry) <= until))
        {
            if (entry.Kind != EntryKind.Members)
            {
                // The first entry of a new term discards any chunks from the previous leader.
                data.Execute(entry.Kind == EntryKind.Data ? entry.Payload : EntryChunk.CreateEnd(data.Time), publish: false);
            }
        }
    }

    /// <summary>
    /// Returns the entries after the specified index, without duplicates. A corrupt object is skipped only if other objects contain the
    /// same entries.
    /// </summary>
    private IEnumerable<LogEntry> EntriesAfter(long index)
    {
        var damaged = new List<(LogRange Range, string Problem)>();
        foreach (var range in catalog.Logs)
        {
            if (range.Continues(index) && range.Last > index && TryRead(range, damaged) is { } entries)
            {
                foreach (var entry in entries.Skip((int)(index + 1 - range.First)))
                {
                    yield return entry;
                }

                index = range.Last;
            }
        }

        if (damaged.Find(one => one.Range.Last > index).Problem is { } error)
        {
            catalog.MarkDamaged(damaged.Select(one => one.Range));
            throw new BackupException($"{error}. Backup status: {catalog}");
        }
    }

    private List<LogEntry>? TryRead(LogRange range, List<(LogRange, string)> damaged)
    {
        try
        {
            return archive.ReadAsync(group, range, _buffer).GetAwaiter().GetResult();
        }
        catch (BackupException error)
        {
            damaged.Add((range, error.Message));
            return null;
        }
    }

    private void Load(BackupSnapshot snapshot, string temporaryPath)
    {
        using var file = DataFiles.CreateTemporary(temporaryPath, bufferBytes: 0);
        for (var number = 1; number <= snapshot.ChunkCount; number++)
        {
            file.Write(archive.ReadAsync(new BackupChunk(snapshot, number).GetName(group), _buffer).GetAwaiter().GetResult().Span);
        }

        file.Position = 0;
        using var load = data.BeginLoad(file);
        while (load.Step())
        {
        }
    }
}

using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Snapshots;

namespace RaftNode.Raft.Host.Snapshots;

/// <summary>Reads snapshot chunks to send to other nodes. A snapshot file stays open while it is being sent.</summary>
internal sealed class SnapshotParts(SnapshotStore store, BackgroundWork background) : IDisposable
{
    private readonly Dictionary<LogPosition, Stream> _files = [];

    /// <summary>Reads a chunk. The callback receives null if the file is missing, unreadable or corrupt.</summary>
    public void Read(SnapshotPartWanted wanted, Action<SnapshotPart?> done)
    {
        var part = ReadFile(wanted);
        if (part is { } read && read.Offset + read.Data.Length == read.Total)
        {
            // Verify the file's checksum before sending the last chunk, because the receiver replaces its data when that chunk arrives.
            background.Begin(() => store.IsIntact(wanted.Position) ? part : null, done);
        }
        else
        {
            done(part);
        }
    }

    public void CloseAllBut(LogPosition? position)
    {
        foreach (var other in _files.Keys.Where(other => other != position).ToArray())
        {
            _files.Remove(other, out var file);
            file!.Dispose();
        }
    }

    public void Dispose() => CloseAllBut(position: null);

    private SnapshotPart? ReadFile(SnapshotPartWanted wanted)
    {
        try
        {
            if (!_files.TryGetValue(wanted.Position, out var file))
            {
                file = store.OpenRead(wanted.Position);
                if (file is null)
                {
                    return null;
                }

                _files.Add(wanted.Position, file);
            }

            var bytes = new byte[(int)Math.Clamp(file.Length - wanted.Offset, 0, wanted.MaxBytes)];
            file.Position = wanted.Offset;
            return file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) == bytes.Length
                ? new SnapshotPart(wanted.To, wanted.Position, wanted.Offset, file.Length, bytes)
                : null;
        }
        catch (IOException)
        {
            return null;
        }
    }
}

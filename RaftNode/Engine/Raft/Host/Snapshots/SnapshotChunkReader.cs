using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal.Snapshots;

namespace RaftNode.Raft.Host.Snapshots;

/// <summary>Reads snapshot chunks to send to other nodes. A snapshot file stays open while it is being sent.</summary>
internal sealed class SnapshotChunkReader(SnapshotStore store, BackgroundWork background) : IDisposable
{
    private readonly Dictionary<LogPosition, Stream> _files = [];

    /// <summary>Reads a chunk. The callback receives null if the file is missing, unreadable or corrupt.</summary>
    public void Read(SnapshotChunkRequest request, Action<SnapshotChunk?> done)
    {
        var chunk = ReadFile(request);
        if (chunk is { } read && read.Offset + read.Data.Length == read.Total)
        {
            // Verify the file's checksum before sending the last chunk, because the receiver replaces its data when that chunk arrives.
            background.Begin(() => store.IsIntact(request.Position) ? chunk : null, done);
        }
        else
        {
            done(chunk);
        }
    }

    public void CloseAllExcept(LogPosition? position)
    {
        foreach (var other in _files.Keys.Where(other => other != position).ToArray())
        {
            _files.Remove(other, out var file);
            file!.Dispose();
        }
    }

    public void Dispose() => CloseAllExcept(position: null);

    private SnapshotChunk? ReadFile(SnapshotChunkRequest request)
    {
        try
        {
            if (!_files.TryGetValue(request.Position, out var file))
            {
                file = store.OpenRead(request.Position);
                if (file is null)
                {
                    return null;
                }

                _files.Add(request.Position, file);
            }

            var bytes = new byte[(int)Math.Clamp(file.Length - request.Offset, 0, request.MaxBytes)];
            file.Position = request.Offset;
            return file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) == bytes.Length
                ? new SnapshotChunk(request.To, request.Position, request.Offset, file.Length, bytes)
                : null;
        }
        catch (IOException)
        {
            return null;
        }
    }
}

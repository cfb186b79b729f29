using System.Globalization;
using RaftNode.Persistence.Files;
using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Core;
using RaftNode.Server.Data;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>
/// The snapshot of a full synchronisation, which several replicas may share. It goes to a nameless file first. Written straight to a
/// socket, it would let a slow replica hold up every other snapshot of the server, and leak changes that are not committed yet.
/// </summary>
internal sealed class SyncSnapshot : IDisposable
{
    private readonly ServerCore _server;
    private Stream? _content;
    private bool _isBeingTaken;
    private bool _isDisposed;

    /// <summary>Begins a snapshot of this moment. No other one is running.</summary>
    public SyncSnapshot(ServerCore server, ReplicationHistory history, int streamDatabase, long logIndex, bool hasKeys, int version)
    {
        (_server, Offset, LogIndex, Version) = (server, history.Offset, logIndex, version);
        var facts = RdbAuxiliaryFields.Of(server.State, isAofBase: false);
        if (!hasKeys)
        {
            _content = new MemoryStream();
            RdbSaver.Save(_content, [], server.State, server.Configuration.Rdb, facts, hasScripts: false);
            Length = _content.Length;
            return;
        }

        var folder = server.Configuration.Snapshots.Folder;
        (string, string)[] position =
        [
            ("repl-stream-db", streamDatabase.ToString(CultureInfo.InvariantCulture)),
            ("repl-id", history.Id),
            ("repl-offset", Offset.ToString(CultureInfo.InvariantCulture)),
        ];
        _isBeingTaken = true;
        server.Snapshots.Begin(() => CreateFile(folder), [.. facts, .. position], End, hasScripts: false, version);
    }

    /// <summary>The offset at which the stream continues it.</summary>
    public long Offset { get; }

    /// <summary>The entry of a group's log that has to be committed before it is sent.</summary>
    public long LogIndex { get; }

    /// <summary>The RDB version of the file.</summary>
    public int Version { get; }

    /// <summary>The size in bytes; null until it is whole.</summary>
    public long? Length { get; private set; }

    /// <summary>The reason why it will never be whole, or null.</summary>
    public string? Problem { get; private set; }

    /// <summary>Fills a buffer with a part of the whole snapshot.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public void Read(long position, Span<byte> target)
    {
        _content!.Position = position;
        _content.ReadExactly(target);
    }

    public void Dispose()
    {
        _isDisposed = true;
        if (_isBeingTaken)
        {
            _server.Snapshots.Abort();
        }
        else if (_content is { } content)
        {
            // The system frees the blocks of the file now, which takes long for a large one.
            _ = Task.Run(content.Dispose);
        }
    }

    /// <summary>The file loses its name at once, so that a crash leaves nothing behind.</summary>
    private Target CreateFile(string folder)
    {
        var path = Path.Combine(folder, $"temp-sync-{Guid.NewGuid():N}");
        var file = new AppendFile(path);
        try
        {
            _content = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            File.Delete(path);
            return new Target(file);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            file.Dispose();
            DataFiles.Delete(path);
            throw new IOException(FileErrors.Describe(problem), problem);
        }
    }

    private void End(SnapshotResult result)
    {
        _isBeingTaken = false;
        Length = result.IsWhole ? _content!.Length : null;
        Problem = result.Problem is { } problem ? $"the snapshot cannot be written to the master's dir: {FileErrors.Describe(problem)}"
            : result.IsAborted ? "the snapshot was aborted"
            : null;
        _server.Poller.Wake();
        if (_isDisposed)
        {
            Dispose();
        }
    }

    /// <summary>The file stays open for reading, and need not reach the disk.</summary>
    private sealed class Target(AppendFile file) : ISnapshotTarget
    {
        public Stream Stream { get; } = new AppendStream(file);

        public void Complete()
        {
        }

        public void Commit()
        {
        }

        public void Dispose() => file.Dispose();
    }
}

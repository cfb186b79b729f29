using System.Globalization;
using RaftNode.Persistence.Files;
using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Core;
using RaftNode.Server.Data;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>The snapshot for a full resynchronization, which can be shared by several replicas.</summary>
/// <remarks>
/// The snapshot is first written to an unlinked temporary file. Writing directly to the socket would let a slow replica block all other
/// snapshots, and would expose uncommitted changes.
/// </remarks>
internal sealed class SyncSnapshot : IDisposable
{
    private readonly ServerCore _server;
    private Stream? _content;
    private bool _isBeingTaken;
    private bool _isDisposed;

    /// <summary>Starts a snapshot of the current data. If the snapshot includes keys, no other snapshot may be in progress.</summary>
    public SyncSnapshot(ServerCore server, ReplicationHistory history, int streamDatabase, long logIndex, bool hasKeys, int version)
    {
        (_server, Offset, LogIndex, Version) = (server, history.Offset, logIndex, version);
        var fields = RdbAuxiliaryFields.Create(server.State, isAofBase: false);
        if (!hasKeys)
        {
            _content = new MemoryStream();
            RdbSaver.Save(_content, [], server.State, server.Configuration.Rdb, fields, hasScripts: false);
            Length = _content.Length;
            return;
        }

        var directory = server.Configuration.Snapshots.DirectoryPath;
        (string, string)[] position =
        [
            ("repl-stream-db", streamDatabase.ToString(CultureInfo.InvariantCulture)),
            ("repl-id", history.Id),
            ("repl-offset", Offset.ToString(CultureInfo.InvariantCulture)),
        ];
        _isBeingTaken = true;
        server.Snapshots.Begin(() => CreateFile(directory), [.. fields, .. position], End, hasScripts: false, version);
    }

    /// <summary>Gets the replication offset at which the snapshot was taken.</summary>
    public long Offset { get; }

    /// <summary>Gets the Raft log index that must be committed before the snapshot can be sent.</summary>
    public long LogIndex { get; }

    /// <summary>Gets the RDB version of the snapshot.</summary>
    public int Version { get; }

    /// <summary>Gets the size of the snapshot in bytes, or null until it is complete.</summary>
    public long? Length { get; private set; }

    /// <summary>Gets the reason why the snapshot failed, or null if it hasn't failed.</summary>
    public string? Error { get; private set; }

    /// <summary>Fills a buffer with bytes from the completed snapshot, starting at the given position.</summary>
    /// <exception cref="IOException">The file can't be read.</exception>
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
            // Close the file in the background. Closing it frees its disk blocks, which is slow for a large file.
            _ = Task.Run(content.Dispose);
        }
    }

    /// <summary>Creates the temporary snapshot file and unlinks it immediately, so that a crash doesn't leave it behind.</summary>
    private Target CreateFile(string directory)
    {
        var path = Path.Combine(directory, $"temp-sync-{Guid.NewGuid():N}");
        var file = new AppendFile(path);
        try
        {
            _content = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            File.Delete(path);
            return new Target(file);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            file.Dispose();
            DataFiles.Delete(path);
            throw new IOException(FileErrors.Describe(error), error);
        }
    }

    private void End(SnapshotResult result)
    {
        _isBeingTaken = false;
        Length = result.IsSuccess ? _content!.Length : null;
        Error = result.Error is { } error ? $"failed to write the snapshot to the master's disk: {FileErrors.Describe(error)}"
            : result.IsAborted ? "the snapshot was aborted"
            : null;
        _server.Poller.Wake();
        if (_isDisposed)
        {
            Dispose();
        }
    }

    /// <summary>
    /// A snapshot target that writes to the temporary file. It doesn't fsync, because the file is only read back through an open handle.
    /// </summary>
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

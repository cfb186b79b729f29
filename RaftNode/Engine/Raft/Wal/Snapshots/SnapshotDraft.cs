using RaftNode.Persistence.Snapshots;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal.Snapshots;

/// <summary>
/// Represents a snapshot that is being written to a temporary file. Disposing of it before <see cref="Commit"/> deletes the file.
/// </summary>
/// <remarks>An instance can be passed between threads, but must not be used concurrently.</remarks>
internal sealed class SnapshotDraft : ISnapshotTarget
{
    /// <summary>The size of the buffer that combines small writes, in bytes.</summary>
    private const int BufferBytes = 64 * 1024;

    private readonly SnapshotStore _store;
    private readonly SnapshotMetadata _content;
    private readonly string _name;
    private readonly IDiskFile _file;
    private readonly SnapshotOutput _output;
    private readonly BufferedStream _stream;
    private StoredSnapshot? _stored;
    private bool _isCommitted;

    internal SnapshotDraft(SnapshotStore store, SnapshotMetadata content, string name, IDiskFile file, LogIdentity identity)
    {
        _store = store;
        _content = content;
        _name = name;
        _file = file;
        var members = MemberSetCodec.Encode(content.Members);
        var header = new SnapshotHeader(LogFormat.Version, members.Length, identity, content.Position);
        _output = new SnapshotOutput(file, header, members);
        _stream = new BufferedStream(_output, BufferBytes);
    }

    /// <summary>Gets the stream to write the snapshot data to.</summary>
    public Stream Stream => _stream;

    /// <inheritdoc />
    public void Complete()
    {
        _stream.Flush();
        var length = _output.Length;
        _output.WriteFooter();
        _file.Sync();
        _stored = new StoredSnapshot(_content, length);
    }

    /// <inheritdoc />
    public void Commit()
    {
        if (_stored is null)
        {
            Complete();
        }

        _store.Commit(_name, _stored!);
        _isCommitted = true;
    }

    /// <summary>Closes the file, and deletes it if the snapshot wasn't committed.</summary>
    public void Dispose()
    {
        _file.Dispose();
        if (!_isCommitted)
        {
            _store.Drop(_name);
        }
    }
}

using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal.Snapshots;

/// <summary>A write-only stream that writes snapshot data to a file and computes its checksum.</summary>
internal sealed class SnapshotOutput : Stream
{
    /// <summary>
    /// The number of bytes written between fsync calls. Without periodic syncs, one large flush at the end could stall WAL writes on the
    /// same disk.
    /// </summary>
    private const int SyncBytes = 4 * 1024 * 1024;

    private readonly IDiskFile _file;
    private readonly long _dataOffset;
    private long _offset;
    private long _syncedOffset;
    private uint _checksum;

    public SnapshotOutput(IDiskFile file, SnapshotHeader header, ReadOnlySpan<byte> members)
    {
        _file = file;
        _dataOffset = header.DataOffset;
        _offset = _dataOffset;
        var bytes = new byte[_dataOffset];
        header.Write(bytes);
        members.CopyTo(bytes.AsSpan(SnapshotHeader.Length));
        file.Write(bytes, 0);
        _checksum = Crc32C.Append(header.Identity.Seed((ulong)header.Position.Index), bytes.AsSpan(SnapshotHeader.Length));
    }

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    /// <summary>Gets the number of data bytes written, excluding the header and the membership.</summary>
    public override long Length => _offset - _dataOffset;

    public override long Position
    {
        get => Length;
        set => throw new NotSupportedException();
    }

    /// <summary>Writes the footer that completes the snapshot file.</summary>
    public void WriteFooter()
    {
        Span<byte> bytes = stackalloc byte[SnapshotFooter.Length];
        new SnapshotFooter(Length, _checksum).Write(bytes);
        _file.Write(bytes, _offset);
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        _file.Write(buffer, _offset);
        _checksum = Crc32C.Append(_checksum, buffer);
        _offset += buffer.Length;
        if (_offset - _syncedOffset >= SyncBytes)
        {
            _file.Sync();
            _syncedOffset = _offset;
        }
    }

    public override void Flush()
    {
        // The stream is unbuffered, so there is nothing to flush.
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}

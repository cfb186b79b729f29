namespace RaftNode.Persistence.Files;

/// <summary>
/// A write-only stream that appends to a file. All operating system errors, including exceeding the file size limit, are thrown as
/// <see cref="IOException"/>.
/// </summary>
internal sealed class AppendStream(IAppendFile file) : Stream
{
    /// <summary>
    /// The number of bytes to write between fsyncs. Otherwise, a machine with a large page cache would flush everything at the end and
    /// stall other disk I/O.
    /// </summary>
    private const int SyncBytes = 4 * 1024 * 1024;

    private long _syncedLength;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => file.Length;

    public override long Position
    {
        get => file.Length;
        set => throw new NotSupportedException();
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        file.Append(buffer);
        if (file.Length - _syncedLength >= SyncBytes)
        {
            file.Flush();
            _syncedLength = file.Length;
        }
    }

    public override void Flush()
    {
        // This stream is unbuffered, so there is nothing to flush.
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}

namespace RaftNode.Raft.Wal.Disks;

/// <summary>
/// Represents an open WAL file. One thread can write to the file while other threads read the data that has already been written.
/// </summary>
internal interface IDiskFile : IDisposable
{
    /// <summary>Gets the length of the file, in bytes.</summary>
    long Length { get; }

    /// <summary>
    /// Reads from the specified offset and returns the number of bytes read. The buffer is filled completely unless the end of the file is
    /// reached.
    /// </summary>
    int Read(Span<byte> bytes, long offset);

    /// <summary>
    /// Writes all bytes at the specified offset. The write may be partial after an error, or after a power loss before the next
    /// <see cref="Sync"/>.
    /// </summary>
    void Write(ReadOnlySpan<byte> bytes, long offset);

    /// <summary>Truncates the file to the specified length.</summary>
    void Truncate(long length);

    /// <summary>Flushes the written data and the file length to disk (fsync).</summary>
    /// <exception cref="DiskException">
    /// The flush failed and the data may be lost. A retry can falsely succeed, because the operating system discards the pages that it
    /// couldn't write.
    /// </exception>
    void Sync();
}

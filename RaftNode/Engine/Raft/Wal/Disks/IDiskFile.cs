namespace RaftNode.Raft.Wal.Disks;

/// <summary>An open file. One thread writes it, while others may read the parts already written.</summary>
internal interface IDiskFile : IDisposable
{
    /// <summary>The present length of the file, in bytes.</summary>
    long Length { get; }

    /// <summary>Reads from a place on, and answers how many bytes there were: less than asked for only at the end of the file.</summary>
    int Read(Span<byte> bytes, long offset);

    /// <summary>
    /// Writes all of it at a place. A failure, or a loss of power before the next <see cref="Sync"/>, may leave any part of it.
    /// </summary>
    void Write(ReadOnlySpan<byte> bytes, long offset);

    /// <summary>Truncates the file.</summary>
    void Cut(long length);

    /// <summary>Returns when the written data and the file's length are on the disk.</summary>
    /// <exception cref="DiskException">
    /// The data may be lost for good. The system drops pages that it could not write, so a successful retry proves nothing.
    /// </exception>
    void Sync();
}

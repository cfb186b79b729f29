namespace RaftNode.Persistence.Files;

/// <summary>Represents a file that can only be appended to.</summary>
internal interface IAppendFile : IDisposable
{
    /// <summary>Gets the length of the file in bytes, excluding any data left by a failed append.</summary>
    long Length { get; }

    /// <summary>
    /// Appends either all of the bytes or none. The data then survives a process crash, but not a power loss until it is flushed.
    /// </summary>
    /// <exception cref="IOException">The write failed and nothing was appended.</exception>
    void Append(ReadOnlySpan<byte> bytes);

    /// <summary>
    /// Flushes all previously appended data to disk. This method can be called from any thread, even while another thread is appending.
    /// </summary>
    /// <exception cref="IOException">
    /// The fsync failed and the data may be permanently lost. The kernel drops the pages that it failed to write, so a successful retry
    /// doesn't mean that the data is on disk.
    /// </exception>
    void Flush();
}

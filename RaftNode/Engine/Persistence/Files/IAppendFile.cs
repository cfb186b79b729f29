namespace RaftNode.Persistence.Files;

/// <summary>A file that only grows at its end.</summary>
internal interface IAppendFile : IDisposable
{
    /// <summary>The number of bytes in the file that count.</summary>
    long Length { get; }

    /// <summary>Appends all bytes or none. They then survive the end of the process, but not yet a power loss.</summary>
    /// <exception cref="IOException">Nothing was appended.</exception>
    void Append(ReadOnlySpan<byte> bytes);

    /// <summary>Returns when all that was appended before is on the disk. Any thread may call it, also while another one appends.</summary>
    /// <exception cref="IOException">
    /// The data may be lost for good. The system drops pages that it could not write, so a successful retry proves nothing.
    /// </exception>
    void Flush();
}

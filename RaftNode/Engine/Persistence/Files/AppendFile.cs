using Microsoft.Win32.SafeHandles;

namespace RaftNode.Persistence.Files;

/// <summary>An append-only file on disk. Write and fsync error messages omit the file path, because they are sent to clients.</summary>
internal sealed class AppendFile : IAppendFile
{
    private readonly SafeFileHandle _handle;

    /// <summary>Opens a file for appending, creating it if it doesn't exist.</summary>
    /// <exception cref="IOException">The file can't be opened for writing.</exception>
    public AppendFile(string path)
    {
        _handle = DataFiles.OpenAppend(path);
        Length = RandomAccess.GetLength(_handle);
    }

    public long Length { get; private set; }

    public void Append(ReadOnlySpan<byte> bytes)
    {
        try
        {
            RandomAccess.Write(_handle, bytes, Length);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            RemoveTail();
            throw new IOException(FileErrors.Describe(exception), exception);
        }

        Length += bytes.Length;
    }

    public void Flush()
    {
        try
        {
            FileSync.FlushData(_handle);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new IOException(FileErrors.Describe(exception), exception);
        }
    }

    public void Dispose() => _handle.Dispose();

    /// <summary>
    /// Truncates the file to remove the bytes of a failed append. If truncation also fails, the next append overwrites them.
    /// </summary>
    private void RemoveTail()
    {
        try
        {
            RandomAccess.SetLength(_handle, Length);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // If the server exits before the next append, the file ends with an incomplete command, which is truncated on the next startup.
        }
    }
}

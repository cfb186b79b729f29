using Microsoft.Win32.SafeHandles;

namespace RaftNode.Persistence.Files;

/// <summary>A file of the system that only grows at its end. Clients read the messages of its failures, so those name no path.</summary>
internal sealed class AppendFile : IAppendFile
{
    private readonly SafeFileHandle _handle;

    /// <summary>Opens a file, which is made if it is not there.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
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
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            RemoveTail();
            throw new IOException(FileErrors.Describe(problem), problem);
        }

        Length += bytes.Length;
    }

    public void Flush()
    {
        try
        {
            FileSync.FlushData(_handle);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new IOException(FileErrors.Describe(problem), problem);
        }
    }

    public void Dispose() => _handle.Dispose();

    /// <summary>Removes the bytes of an append that failed. If that fails too, the next append is written over them.</summary>
    private void RemoveTail()
    {
        try
        {
            RandomAccess.SetLength(_handle, Length);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // A server that ends before that leaves a request that is not complete, which the next start cuts off.
        }
    }
}

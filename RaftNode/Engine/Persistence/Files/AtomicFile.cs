using RaftNode.Persistence.Snapshots;

namespace RaftNode.Persistence.Files;

/// <summary>
/// Writes a file atomically. The data goes to a temporary file in the same directory, which is fsynced and then renamed to the final path.
/// </summary>
/// <remarks>An instance can be used from any thread, but not concurrently.</remarks>
internal sealed class AtomicFile : ISnapshotTarget
{
    /// <summary>The size of the write buffer, which matches the size of an RDB chunk. Smaller writes are coalesced.</summary>
    private const int BufferBytes = 64 * 1024;

    private readonly string _path;
    private readonly string _temporaryPath;
    private readonly AppendFile _file;
    private readonly BufferedStream _stream;
    private bool _isComplete;
    private bool _isInPlace;

    /// <summary>Creates the temporary file and prepares it for writing.</summary>
    /// <param name="path">The final path of the file.</param>
    /// <param name="temporaryName">The name of the temporary file, which is created in the same directory.</param>
    /// <exception cref="IOException">The temporary file can't be created.</exception>
    public AtomicFile(string path, string temporaryName)
    {
        _path = path;
        _temporaryPath = Path.Combine(Path.GetDirectoryName(Path.GetFullPath(path))!, temporaryName);
        DeleteTemporary();
        _file = new AppendFile(_temporaryPath);
        _stream = new BufferedStream(new AppendStream(_file), BufferBytes);
    }

    public Stream Stream => _stream;

    public void Complete()
    {
        _stream.Flush();
        _file.Flush();
        _isComplete = true;
    }

    /// <summary>
    /// Fsyncs the temporary file and renames it to the final path. The rename is not durable until the directory is also fsynced.
    /// </summary>
    /// <exception cref="IOException">The operation failed. The previous file is still in place.</exception>
    public void MoveIntoPlace()
    {
        if (!_isComplete)
        {
            Complete();
        }

        // Close the file first. Windows can't replace an open file, and a newer version may replace this file before it is disposed.
        _file.Dispose();
        DataFiles.Move(_temporaryPath, _path, overwrite: true);
        _isInPlace = true;
    }

    /// <summary>Renames the file to its final path and fsyncs the directory to make the rename durable.</summary>
    /// <exception cref="IOException">
    /// The operation failed. The previous file is still in place or may reappear after a power loss.
    /// </exception>
    public void Commit()
    {
        MoveIntoPlace();
        DirectorySync.Flush(Path.GetDirectoryName(_temporaryPath)!);
    }

    /// <summary>Closes the temporary file and deletes it unless it was renamed to the final path.</summary>
    public void Dispose()
    {
        _file.Dispose();
        if (!_isInPlace)
        {
            DeleteTemporary();
        }
    }

    private void DeleteTemporary()
    {
        try
        {
            DataFiles.Delete(_temporaryPath);
        }
        catch (IOException)
        {
            // If the file can't be deleted, the directory is probably not writable either, and the next write will report the error.
        }
    }
}

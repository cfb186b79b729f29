namespace RedisTopologies.Hosting.Planning.Files;

/// <summary>Acquires file locks that mark a resource as in use.</summary>
/// <remarks>
/// The operating system releases a lock when its process exits, even after a crash. This is more reliable than a process ID, which can be
/// reused.
/// </remarks>
internal static class LockFile
{
    /// <summary>
    /// Locks a file until the returned stream is disposed. Returns null if the file is already locked or can't be opened.
    /// </summary>
    /// <param name="path">The path of the file.</param>
    /// <param name="mode">The file mode, which determines whether a missing file is created.</param>
    public static FileStream? TryAcquire(string path, FileMode mode)
    {
        try
        {
            return new FileStream(path, PrivateFiles.Options(mode, FileAccess.ReadWrite));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

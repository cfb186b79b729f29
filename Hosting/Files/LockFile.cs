namespace RedisTopologies.Hosting.Files;

/// <summary>
/// Files whose lock marks something as in use. The system releases a lock however its process ends, so a free lock has no living owner. A
/// process id proves less: it may have gone to another program.
/// </summary>
internal static class LockFile
{
    /// <summary>Holds a file until the result is disposed of. Returns null when it is locked already or can not be opened.</summary>
    /// <param name="path">The file.</param>
    /// <param name="mode">Whether the file is made where it is missing.</param>
    public static FileStream? TryHold(string path, FileMode mode)
    {
        try
        {
            return new FileStream(path, PrivateFiles.Options(mode, FileAccess.ReadWrite));
        }
        catch (Exception refusal) when (refusal is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}

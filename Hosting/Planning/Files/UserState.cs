namespace RedisTopologies.Hosting.Planning.Files;

/// <summary>Locates the directory for files that are shared by all AppHosts of the current user.</summary>
internal static class UserState
{
    private const string Name = "redis-topologies";

    /// <summary>
    /// Returns a per-user directory for the given purpose. Uses <c>XDG_RUNTIME_DIR</c> or the local application data directory, whichever
    /// is writable first, and falls back to the temp directory.
    /// </summary>
    public static string Find(string purpose) => Find(purpose,
    [
        Environment.GetEnvironmentVariable("XDG_RUNTIME_DIR"),
        Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify),
    ]);

    internal static string Find(string purpose, IReadOnlyList<string?> candidates) => candidates
        .Where(candidate => Path.IsPathFullyQualified(candidate ?? string.Empty))
        .Select(candidate => Path.Combine(candidate!, Name, purpose))
        .FirstOrDefault(IsWritable) ?? Path.Combine(Path.GetTempPath(), $"{Name}-{purpose}-{Environment.UserName}");

    private static bool IsWritable(string path)
    {
        try
        {
            PrivateFiles.CreateDirectory(path);
            using var probe = new FileStream(Path.Combine(path, Path.GetRandomFileName()), new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                Options = FileOptions.DeleteOnClose,
            });
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}

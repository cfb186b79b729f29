namespace RedisTopologies.Hosting.Planning.Files;

/// <summary>
/// Manages the temporary data directories of AppHost processes. Each process holds a lock file in its directories so that a later AppHost
/// can detect and delete abandoned ones.
/// </summary>
internal static class TemporaryRoot
{
    /// <summary>The extension of the empty marker file that records a node whose temporary volume hasn't been deleted yet.</summary>
    public const string VolumeMarkerExtension = ".volume";

    private const string Prefix = "redis-topologies-";

    /// <summary>Returns a unique path for a temporary directory, without creating the directory.</summary>
    /// <remarks>
    /// The name includes the process ID to help with debugging. The path is absolute even if TMPDIR is relative, because nodes run in
    /// different working directories.
    /// </remarks>
    public static string NewPath() =>
        Path.GetFullPath(Path.Combine(Path.GetTempPath(), $"{Prefix}{Environment.ProcessId}-{Path.GetRandomFileName().Split('.')[0]}"));

    /// <summary>
    /// Deletes temporary directories that were left behind by killed AppHosts. A directory is abandoned if its lock file isn't locked.
    /// </summary>
    /// <param name="removeVolumes">Deletes the volumes recorded in a directory.</param>
    public static void DeleteAbandoned(Action<string>? removeVolumes = null)
    {
        foreach (var path in Directory.EnumerateDirectories(Path.GetTempPath(), Prefix + "*"))
        {
            // Skip directories without a lock file, which are still being created or belong to another app.
            // Also skip directories with a state file, which contain the user's persistent data.
            if (!File.Exists(Path.Combine(path, TopologyDirectory.StateFile))
                && LockFile.TryAcquire(Path.Combine(path, TopologyDirectory.TemporaryLockName), FileMode.Open) is { } held)
            {
                held.Dispose();
                removeVolumes?.Invoke(path);
                Remove(path);
            }
        }
    }

    /// <summary>
    /// Deletes a temporary directory. If the directory is still in use or contains volume markers, it is left for a later cleanup.
    /// </summary>
    public static void Remove(string path)
    {
        try
        {
            // Delete the lock file last. Windows can't delete the files of a running node, and a later cleanup needs the lock file to
            // recognize the directory. If the path is a symbolic link, delete only the link and not its target.
            foreach (var node in new DirectoryInfo(path).LinkTarget is null ? Directory.GetDirectories(path) : [])
            {
                Directory.Delete(node, recursive: true);
            }

            if (!Directory.EnumerateFiles(path, "*" + VolumeMarkerExtension).Any())
            {
                Directory.Delete(path, recursive: true);
            }
        }
        catch (DirectoryNotFoundException)
        {
        }
        catch (IOException)
        {
        }
        catch (UnauthorizedAccessException)
        {
        }
    }
}

namespace RedisTopologies.Hosting.Files;

/// <summary>
/// The directories of this AppHost process for data that is not kept. A process holds a lock in each of its own, so that the
/// next AppHost can tell the directories of those that are gone and remove them.
/// </summary>
internal static class TemporaryRoot
{
    /// <summary>The ending of an empty file that has the name of a node whose volume is still to be removed.</summary>
    public const string VolumeNote = ".volume";

    private const string Prefix = "redis-topologies-";

    /// <summary>
    /// A path that no other AppHost, and no other application in this process, uses. The process id in it helps with debugging. The
    /// directory is not created here. The path is absolute even if TMPDIR is relative, because nodes run in other directories.
    /// </summary>
    public static string NewPath() =>
        Path.GetFullPath(Path.Combine(Path.GetTempPath(), $"{Prefix}{Environment.ProcessId}-{Path.GetRandomFileName().Split('.')[0]}"));

    /// <summary>Removes the directories of killed AppHosts: those whose lock is free.</summary>
    /// <param name="removeVolumes">Removes the volumes that a directory has notes of.</param>
    public static void SweepAbandoned(Action<string>? removeVolumes = null)
    {
        foreach (var path in Directory.EnumerateDirectories(Path.GetTempPath(), Prefix + "*"))
        {
            // A directory without the lock's file is being made, or is another program's; one with kept state is the user's.
            if (!File.Exists(Path.Combine(path, TopologyDirectory.StateFile))
                && LockFile.TryHold(Path.Combine(path, TopologyDirectory.TemporaryLockName), FileMode.Open) is { } held)
            {
                held.Dispose();
                removeVolumes?.Invoke(path);
                Remove(path);
            }
        }
    }

    /// <summary>Removes a directory; one that a node still writes to, or that has notes of volumes, is left to the next sweep.</summary>
    public static void Remove(string path)
    {
        try
        {
            // The lock's file goes last: Windows keeps the files of a node that still runs, and a sweep knows the rest by that file.
            // A link is removed without its target.
            foreach (var node in new DirectoryInfo(path).LinkTarget is null ? Directory.GetDirectories(path) : [])
            {
                Directory.Delete(node, recursive: true);
            }

            if (!Directory.EnumerateFiles(path, "*" + VolumeNote).Any())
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

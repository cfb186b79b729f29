using Microsoft.Win32.SafeHandles;

namespace RaftNode.Persistence.Files;

/// <summary>
/// Provides file system operations for data files and directories. Permission errors are rethrown as <see cref="IOException"/>, so callers
/// handle a read-only directory the same way as a failing disk.
/// </summary>
internal static class DataFiles
{
    /// <summary>
    /// How long to retry when another process has a file open on Windows. Antivirus software briefly locks each new file.
    /// </summary>
    private static readonly TimeSpan InUseTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Opens a file for sequential reading. The file can still be written to or renamed while it is open.</summary>
    /// <exception cref="IOException">The file can't be read.</exception>
    public static FileStream OpenRead(string path) => Try(() => new FileStream(
        path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0, FileOptions.SequentialScan));

    /// <summary>Creates or overwrites a temporary file that is deleted when it is closed.</summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public static FileStream CreateTemporary(string path, int bufferBytes) => Try(() => new FileStream(
        path, FileMode.Create, FileAccess.ReadWrite, FileShare.Read, bufferBytes, FileOptions.DeleteOnClose));

    /// <summary>
    /// Opens a file for appending, creating it if it doesn't exist. The file can still be read or renamed while it is open.
    /// </summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public static SafeFileHandle OpenAppend(string path) => Try(() => File.OpenHandle(
        path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete));

    /// <summary>Truncates a file to the specified length and fsyncs it.</summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public static void Truncate(string path, long length) => Try(() =>
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        file.SetLength(length);
        FileSync.Flush(file.SafeFileHandle);
    });

    /// <summary>Reads the entire contents of a file as text.</summary>
    /// <exception cref="IOException">The file can't be read.</exception>
    public static string ReadText(string path) => Try(() => File.ReadAllText(path));

    /// <summary>Returns the length of a file in bytes, or <see langword="null"/> if the file doesn't exist.</summary>
    /// <exception cref="IOException">The length can't be read.</exception>
    public static long? GetLength(string path) => Try(() => new FileInfo(path) is { Exists: true } file ? file.Length : (long?)null);

    /// <summary>Renames a file.</summary>
    /// <param name="path">The current path of the file.</param>
    /// <param name="to">The new path of the file.</param>
    /// <param name="overwrite">Whether to replace an existing file at the new path.</param>
    /// <exception cref="IOException">The file can't be renamed.</exception>
    public static void Move(string path, string to, bool overwrite) => RetryWhileInUse(() => File.Move(path, to, overwrite));

    /// <summary>
    /// Renames a file or directory by appending <c>.old</c> and the first unused number, for example <c>appendonlydir.old.1</c>.
    /// </summary>
    /// <returns>The new name, without the parent directory.</returns>
    /// <exception cref="IOException">The file or directory can't be renamed.</exception>
    public static string Archive(string path) => Try(() =>
    {
        var free = Enumerable.Range(1, int.MaxValue).Select(number => $"{path}.old.{number}").First(name => !Path.Exists(name));
        RetryWhileInUse(() => Directory.Move(path, free));
        return Path.GetFileName(free);
    });

    /// <summary>Deletes a file if it exists.</summary>
    /// <exception cref="IOException">The file can't be deleted.</exception>
    public static void Delete(string path) => RetryWhileInUse(() => File.Delete(path));

    /// <summary>Creates a directory.</summary>
    /// <exception cref="IOException">The directory can't be created.</exception>
    public static void CreateDirectory(string path) => Try(() => Directory.CreateDirectory(path));

    /// <summary>Returns the paths of the files in a directory that match a wildcard pattern.</summary>
    /// <exception cref="IOException">The directory can't be read.</exception>
    public static IReadOnlyList<string> GetFiles(string directory, string pattern) => Try(() => Directory.GetFiles(directory, pattern));

    private static void RetryWhileInUse(Action action) => Try(() =>
    {
        if (!SpinWait.SpinUntil(() => RunUnlessInUse(action), InUseTimeout))
        {
            action();
        }
    });

    private static bool RunUnlessInUse(Action action)
    {
        try
        {
            action();
            return true;
        }
        catch (Exception exception) when (FileErrors.IsInUse(exception))
        {
            return false;
        }
    }

    private static void Try(Action action) => Try(() =>
    {
        action();
        return true;
    });

    private static T Try<T>(Func<T> action)
    {
        try
        {
            return action();
        }
        catch (UnauthorizedAccessException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }
}

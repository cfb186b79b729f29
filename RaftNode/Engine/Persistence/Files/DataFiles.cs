using Microsoft.Win32.SafeHandles;

namespace RaftNode.Persistence.Files;

/// <summary>
/// The operations on data files and folders. A denied operation is an <see cref="IOException"/> like every other failure, so code that
/// handles a failing disk handles a read-only folder too.
/// </summary>
internal static class DataFiles
{
    /// <summary>The wait for a file that another program has open on Windows. Virus scanners hold each new file for a moment.</summary>
    private static readonly TimeSpan InUsePatience = TimeSpan.FromSeconds(1);

    /// <summary>Opens a file to read it from its beginning to its end; others may write it meanwhile, or move it away.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static FileStream OpenRead(string path) => Try(() => new FileStream(
        path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0, FileOptions.SequentialScan));

    /// <summary>Makes a file anew that is gone once it is closed.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static FileStream CreateTemporary(string path, int bufferBytes) => Try(() => new FileStream(
        path, FileMode.Create, FileAccess.ReadWrite, FileShare.Read, bufferBytes, FileOptions.DeleteOnClose));

    /// <summary>Opens a file to append to it, which is made if it is not there; others may read it meanwhile, or move it away.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static SafeFileHandle OpenAppend(string path) => Try(() => File.OpenHandle(
        path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete));

    /// <summary>Cuts the end of a file off, and returns when that is on the disk.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static void Cut(string path, long length) => Try(() =>
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
        file.SetLength(length);
        FileSync.Flush(file.SafeFileHandle);
    });

    /// <summary>All of a file as text.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static string ReadText(string path) => Try(() => File.ReadAllText(path));

    /// <summary>Returns the length of a file, in bytes; null when it is not there.</summary>
    /// <exception cref="IOException">The length cannot be read.</exception>
    public static long? LengthOf(string path) => Try(() => new FileInfo(path) is { Exists: true } file ? file.Length : (long?)null);

    /// <summary>Renames a file.</summary>
    /// <param name="path">The path of the file.</param>
    /// <param name="to">The new path of the file.</param>
    /// <param name="overwrites">Whether an existing file is replaced.</param>
    /// <exception cref="IOException">The file was not renamed.</exception>
    public static void Move(string path, string to, bool overwrites) => TryWhenFree(() => File.Move(path, to, overwrites));

    /// <summary>
    /// Renames a file or a folder to its name with <c>.old</c> and the first number that is free, such as <c>appendonlydir.old.1</c>.
    /// </summary>
    /// <returns>The new name, without the folder that it is in.</returns>
    /// <exception cref="IOException">The file or folder was not renamed.</exception>
    public static string SetAside(string path) => Try(() =>
    {
        var free = Enumerable.Range(1, int.MaxValue).Select(number => $"{path}.old.{number}").First(name => !Path.Exists(name));
        TryWhenFree(() => Directory.Move(path, free));
        return Path.GetFileName(free);
    });

    /// <summary>Removes a file, if it is there.</summary>
    /// <exception cref="IOException">The file was not removed.</exception>
    public static void Delete(string path) => TryWhenFree(() => File.Delete(path));

    /// <summary>Makes a folder.</summary>
    /// <exception cref="IOException">The folder cannot be made.</exception>
    public static void CreateFolder(string path) => Try(() => Directory.CreateDirectory(path));

    /// <summary>The files of a folder whose names are of a form with <c>*</c>.</summary>
    /// <exception cref="IOException">The folder cannot be read.</exception>
    public static IReadOnlyList<string> In(string folder, string form) => Try(() => Directory.GetFiles(folder, form));

    private static void TryWhenFree(Action action) => Try(() =>
    {
        if (!SpinWait.SpinUntil(() => RunUnlessInUse(action), InUsePatience))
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
        catch (Exception problem) when (FileErrors.IsInUse(problem))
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
        catch (UnauthorizedAccessException problem)
        {
            throw new IOException(problem.Message, problem);
        }
    }
}

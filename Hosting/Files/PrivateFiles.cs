using System.Text;

namespace RedisTopologies.Hosting.Files;

/// <summary>Files and directories that only the AppHost's user reads or writes, since some hold passwords.</summary>
internal static class PrivateFiles
{
    public const UnixFileMode DirectoryMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    public const UnixFileMode FileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Makes a directory where there is none. One that is there keeps its mode: it is its user's.</summary>
    public static void CreateDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
        }
        else
        {
            Directory.CreateDirectory(path, DirectoryMode);
        }
    }

    /// <summary>Writes a file anew, so that it has the mode of a private one whatever was there before.</summary>
    public static void Write(string path, string text)
    {
        File.Delete(path);
        using var file = new FileStream(path, Options(System.IO.FileMode.CreateNew, FileAccess.Write));
        file.Write(Encoding.UTF8.GetBytes(text));

        // A file that is renamed before it is on the disk can be empty after a loss of power.
        file.Flush(flushToDisk: true);
    }

    /// <summary>Returns the options for exclusive access to a file.</summary>
    public static FileStreamOptions Options(FileMode mode, FileAccess access)
    {
        var options = new FileStreamOptions { Mode = mode, Access = access, Share = FileShare.None };
        if (!OperatingSystem.IsWindows() && mode != System.IO.FileMode.Open)
        {
            options.UnixCreateMode = FileMode;
        }

        return options;
    }
}

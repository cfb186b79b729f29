using System.Text;

namespace RedisTopologies.Hosting.Planning.Files;

/// <summary>Creates files and directories that only the current user can access, because some of them contain passwords.</summary>
internal static class PrivateFiles
{
    public const UnixFileMode DirectoryMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    public const UnixFileMode FileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Creates a private directory if it doesn't exist. The permissions of an existing directory are left unchanged.</summary>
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

    /// <summary>Writes text to a private file. An existing file is deleted first so that its permissions aren't inherited.</summary>
    public static void Write(string path, string text)
    {
        File.Delete(path);
        using var file = new FileStream(path, Options(System.IO.FileMode.CreateNew, FileAccess.Write));
        file.Write(Encoding.UTF8.GetBytes(text));

        // Flush to disk, because a file that is renamed before it is flushed can be empty after a power failure.
        file.Flush(flushToDisk: true);
    }

    /// <summary>Returns options that open a file for exclusive access and create it with owner-only permissions.</summary>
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

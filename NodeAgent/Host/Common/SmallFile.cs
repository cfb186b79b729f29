using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;

namespace NodeAgent.Host.Common;

/// <summary>Reads and writes files that fit in memory.</summary>
internal static class SmallFile
{
    private const FileShare AllSharing = FileShare.ReadWrite | FileShare.Delete;

    public static bool IsFailure(Exception exception) => exception is IOException or UnauthorizedAccessException;

    /// <summary>Returns the text of a file without surrounding white space, or null if it can't be read.</summary>
    public static string? TryRead(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path).Trim() : null;
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            return null;
        }
    }

    /// <summary>Runs a file operation, and returns whether it succeeded.</summary>
    public static bool Try(Action operation)
    {
        try
        {
            operation();
            return true;
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            return false;
        }
    }

    /// <summary>Replaces a file atomically with one that only its owner can read, and creates its directory.</summary>
    public static void WritePrivate(string path, string text) => Replace(path, Encoding.UTF8.GetBytes(text), isPrivate: true);

    /// <summary>Replaces a file atomically with a line that other containers can read. Returns false on failure.</summary>
    public static bool TryWriteLine(string path, string line) => Try(() => Replace(path, Encoding.UTF8.GetBytes(line + "\n")));

    /// <summary>Replaces a file, so that neither a reader nor a crash sees partial contents.</summary>
    public static void Replace(string path, byte[] contents, bool isPrivate = false, bool isDurable = false)
    {
        var directory = Directory.CreateDirectory(Path.GetDirectoryName(path)!).FullName;
        var temporary = path + ".new";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0 };
        if (isPrivate && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        File.Delete(temporary);
        using (var file = new FileStream(temporary, options))
        {
            file.Write(contents);
        }

        if (isDurable)
        {
            Sync(temporary);
        }

        File.Move(temporary, path, overwrite: true);
        if (isDurable)
        {
            Sync(directory);
        }
    }

    /// <summary>Makes the contents of a file, or the entries of a directory, survive a power failure.</summary>
    public static void Sync(string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            // .NET can't open a directory.
            using var handle = Directory.Exists(path) ? null : File.OpenHandle(path, access: FileAccess.Write, share: AllSharing);
            if (handle is not null)
            {
                RandomAccess.FlushToDisk(handle);
            }

            return;
        }

        var file = Libc.Open(path, Libc.CloseOnExec, 0);
        if (file < 0)
        {
            throw CreateError(path);
        }

        try
        {
            Sync(file, path);
        }
        finally
        {
            _ = Libc.Close(file);
        }
    }

    /// <summary>Flushes a file or a directory. Some network file systems don't support that, which isn't a failure.</summary>
    [SupportedOSPlatform("linux")]
    private static void Sync(int file, string path)
    {
        if (Libc.Sync(file) != 0 && Marshal.GetLastPInvokeError() is not (Libc.InvalidArgument or Libc.NotSupported))
        {
            throw CreateError(path);
        }
    }

    private static IOException CreateError(string path)
    {
        var error = Marshal.GetLastPInvokeError();
        return new($"{Marshal.GetPInvokeErrorMessage(error)}: '{path}'", error);
    }
}

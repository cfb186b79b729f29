using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace RaftNode.Persistence.Files;

/// <summary>Fsyncs directories. Without a directory fsync, a power loss can undo a file rename.</summary>
internal static partial class DirectorySync
{
    private const int ReadOnly = 0;

    /// <summary>The FILE_FLAG_BACKUP_SEMANTICS flag, which Windows requires to open a directory.</summary>
    private const FileOptions BackupSemantics = (FileOptions)0x02000000;

    /// <summary>Flushes the entries of a directory to disk, if the file system supports it.</summary>
    /// <exception cref="IOException">The fsync failed.</exception>
    public static void Flush(string directory)
    {
        try
        {
            using var handle = Open(directory);
            FileSync.Flush(handle);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Ignore the error if the directory can't be fsynced on this file system, because nothing more can be done.
            if (!FileErrors.IsUnsupported(exception) && !FileErrors.IsInUse(exception))
            {
                throw new IOException($"Failed to fsync the directory {directory}: {FileErrors.Describe(exception)}", exception);
            }
        }
    }

    private static SafeFileHandle Open(string directory)
    {
        if (OperatingSystem.IsWindows())
        {
            return File.OpenHandle(directory, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, BackupSemantics);
        }

        var descriptor = Open(directory, ReadOnly);
        return descriptor >= 0 ? new SafeFileHandle(descriptor, ownsHandle: true) : throw FileErrors.GetLastError();
    }

    [UnsupportedOSPlatform("windows")]
    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);
}

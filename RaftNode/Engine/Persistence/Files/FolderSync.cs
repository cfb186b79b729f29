using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace RaftNode.Persistence.Files;

/// <summary>Fsyncs directories. Without a directory fsync, a power loss can undo a file rename.</summary>
internal static partial class FolderSync
{
    private const int ReadOnly = 0;

    /// <summary>The FILE_FLAG_BACKUP_SEMANTICS flag, which Windows requires to open a directory.</summary>
    private const FileOptions BackupSemantics = (FileOptions)0x02000000;

    /// <summary>Flushes the entries of a directory to disk, if the file system supports it.</summary>
    /// <exception cref="IOException">The fsync failed.</exception>
    public static void Flush(string folder)
    {
        try
        {
            using var handle = Open(folder);
            FileSync.Flush(handle);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // Ignore the error if the directory can't be fsynced on this file system, because nothing more can be done.
            if (!FileErrors.IsUnsupported(problem) && !FileErrors.IsInUse(problem))
            {
                throw new IOException($"Failed to fsync the directory {folder}: {FileErrors.Describe(problem)}", problem);
            }
        }
    }

    private static SafeFileHandle Open(string folder)
    {
        if (OperatingSystem.IsWindows())
        {
            return File.OpenHandle(folder, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, BackupSemantics);
        }

        var descriptor = Open(folder, ReadOnly);
        return descriptor >= 0 ? new SafeFileHandle(descriptor, ownsHandle: true) : throw FileErrors.Last();
    }

    [UnsupportedOSPlatform("windows")]
    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);
}

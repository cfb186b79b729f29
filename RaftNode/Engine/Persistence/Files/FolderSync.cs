using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace RaftNode.Persistence.Files;

/// <summary>Syncs the entries of a folder. Without that a power loss can lose a renamed file.</summary>
internal static partial class FolderSync
{
    private const int ReadOnly = 0;

    /// <summary>FILE_FLAG_BACKUP_SEMANTICS, without which Windows opens no folder.</summary>
    private const FileOptions BackupSemantics = (FileOptions)0x02000000;

    /// <summary>Returns when all names are on the disk, as far as the file system supports that.</summary>
    /// <exception cref="IOException">The sync failed.</exception>
    public static void Flush(string folder)
    {
        try
        {
            using var handle = Open(folder);
            FileSync.Flush(handle);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // The names are as safe as they get where the file system does not offer the call.
            if (!FileErrors.IsUnsupported(problem) && !FileErrors.IsInUse(problem))
            {
                throw new IOException($"The folder {folder} cannot be brought to the disk: {FileErrors.Describe(problem)}", problem);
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

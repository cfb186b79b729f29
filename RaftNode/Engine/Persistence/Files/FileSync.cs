using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace RaftNode.Persistence.Files;

/// <summary>Flushes files to stable storage, including the drive's write cache.</summary>
/// <remarks>
/// The runtime's FlushToDisk is used only on Windows. On other platforms, .NET 10 reports success even when the system call fails.
/// </remarks>
internal static partial class FileSync
{
    private const string Library = "libc";

    /// <summary>The F_FULLFSYNC command on macOS, where a plain fsync leaves data in the drive's write cache.</summary>
    private const int FullSync = 51;

    private const int Interrupted = 4;

    /// <summary>
    /// Gets the macOS errors (ENODEV, EINVAL, ENOTTY, ENOTSUP, and EOPNOTSUPP) that indicate that the file system doesn't support
    /// F_FULLFSYNC, as on a network share.
    /// </summary>
    private static ReadOnlySpan<int> NoFullSync => [19, 22, 25, 45, 102];

    /// <summary>Flushes the data and length of a file to disk. Other metadata, such as the modification time, may not be flushed.</summary>
    /// <exception cref="IOException">The flush failed, so the data may not be on disk.</exception>
    public static void FlushData(SafeFileHandle file)
    {
        if (!Platform.UsesLinuxCalls)
        {
            Flush(file);
        }
        else if (SynchronizeData(file) < 0)
        {
            throw FileErrors.GetLastError();
        }
    }

    /// <summary>Flushes the data and metadata of a file or directory to disk.</summary>
    /// <exception cref="IOException">The flush failed, so the data may not be on disk.</exception>
    public static void Flush(SafeFileHandle file)
    {
        if (OperatingSystem.IsWindows())
        {
            RandomAccess.FlushToDisk(file);
            return;
        }

        while ((OperatingSystem.IsMacOS() ? SynchronizeFully(file) : Synchronize(file)) < 0)
        {
            if (Marshal.GetLastPInvokeError() != Interrupted)
            {
                throw FileErrors.GetLastError();
            }
        }
    }

    [SupportedOSPlatform("macos")]
    private static int SynchronizeFully(SafeFileHandle file)
    {
        var result = Control(file, FullSync);
        return result < 0 && NoFullSync.Contains(Marshal.GetLastPInvokeError()) ? Synchronize(file) : result;
    }

    [SupportedOSPlatform("linux")]
    [LibraryImport(Library, EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int SynchronizeData(SafeFileHandle file);

    [UnsupportedOSPlatform("windows")]
    [LibraryImport(Library, EntryPoint = "fsync", SetLastError = true)]
    private static partial int Synchronize(SafeFileHandle file);

    [SupportedOSPlatform("macos")]
    [LibraryImport(Library, EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command);
}

using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace RaftNode.Persistence.Files;

/// <summary>Brings a file to the disk, through the drive's own cache.</summary>
/// <remarks>The runtime's FlushToDisk serves on Windows alone: elsewhere .NET 10 reports success when the system's call fails.</remarks>
internal static partial class FileSync
{
    private const string Library = "libc";

    /// <summary>F_FULLFSYNC of macOS, whose fsync leaves the data in the drive's cache.</summary>
    private const int FullSync = 51;

    private const int Interrupted = 4;

    /// <summary>ENODEV, EINVAL, ENOTTY, ENOTSUP and EOPNOTSUPP of macOS: the file system has no full sync, as on a network share.</summary>
    private static ReadOnlySpan<int> NoFullSync => [19, 22, 25, 45, 102];

    /// <summary>Returns when the data and the length of a file are on the disk. Its time of change may not be.</summary>
    /// <exception cref="IOException">The data may not be on the disk.</exception>
    public static void FlushData(SafeFileHandle file)
    {
        if (!Platform.UsesLinuxCalls)
        {
            Flush(file);
        }
        else if (SynchronizeData(file) < 0)
        {
            throw FileErrors.Last();
        }
    }

    /// <summary>Returns when all of a file or a folder is on the disk.</summary>
    /// <exception cref="IOException">The sync failed, so the data may not be on the disk.</exception>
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
                throw FileErrors.Last();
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

using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace NodeAgent.Host.Common;

/// <summary>Declares the Linux system calls that .NET doesn't expose. The constants are the same on x64 and Arm64.</summary>
/// <remarks>Local nodes also run on Windows and macOS, where they call none of these.</remarks>
internal static partial class Libc
{
    public const int KillSignal = 9;

    public const int ReadWrite = 0x2;
    public const int Create = 0x40;
    public const int CloseOnExec = 0x80000;

    public const int SharedLock = 1;
    public const int ExclusiveLock = 2;
    public const int NonBlocking = 4;

    public const int InvalidArgument = 22;
    public const int NoSpace = 28;
    public const int NotSupported = 95;
    public const int QuotaExceeded = 122;

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "kill")]
    public static partial int Kill(int process, int signal);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int Open(string path, int flags, int mode);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "close")]
    public static partial int Close(int file);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    public static partial int Sync(int file);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "flock")]
    public static partial int Lock(int file, int operation);
}

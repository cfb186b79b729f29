using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RedisLib.Resp;

/// <summary>
/// Buffers for long values. The system gives their memory as it is filled, in large pages where it has them: half a gigabyte at once, page
/// by page, holds a thread up for a second in many a virtual machine.
/// </summary>
public static partial class LongBuffer
{
    /// <summary>Shorter ones have no large page in them, in bytes.</summary>
    private const int LeastBytes = 4 << 20;

    /// <summary>MADV_HUGEPAGE of Linux.</summary>
    private const int PreferLargePages = 14;

    /// <summary>Returns a buffer of unknown content.</summary>
    public static byte[] Allocate(int bytes)
    {
        var buffer = GC.AllocateUninitializedArray<byte>(bytes);
        if (bytes >= LeastBytes && OperatingSystem.IsLinux())
        {
            AskForLargePages(buffer);
        }

        return buffer;
    }

    [SupportedOSPlatform("linux")]
    private static unsafe void AskForLargePages(Span<byte> memory)
    {
        fixed (byte* first = memory)
        {
            // A system without large pages returns an error and uses small ones.
            var start = ((nint)first + Environment.SystemPageSize - 1) & -Environment.SystemPageSize;
            _ = Advise(start, (nuint)Math.Max(0, (nint)first + memory.Length - start), PreferLargePages);
        }
    }

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "madvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Advise(nint start, nuint bytes, int advice);
}

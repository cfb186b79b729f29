using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RedisLib.Resp;

/// <summary>Allocates buffers for large values, using transparent huge pages on Linux.</summary>
/// <remarks>
/// The operating system commits the memory as it is written. With regular pages, the page faults for a 512 MB buffer can block a thread for
/// a second on some virtual machines.
/// </remarks>
internal static partial class LongBuffer
{
    /// <summary>
    /// The minimum buffer size, in bytes, for which huge pages are requested. A smaller buffer might not contain an aligned huge page.
    /// </summary>
    private const int MinHugePageBytes = 4 << 20;

    /// <summary>The value of the Linux <c>MADV_HUGEPAGE</c> constant.</summary>
    private const int MadvHugePage = 14;

    /// <summary>Allocates an uninitialized buffer of the specified size.</summary>
    public static byte[] Allocate(int bytes)
    {
        var buffer = GC.AllocateUninitializedArray<byte>(bytes);
        if (bytes >= MinHugePageBytes && OperatingSystem.IsLinux())
        {
            RequestHugePages(buffer);
        }

        return buffer;
    }

    [SupportedOSPlatform("linux")]
    private static unsafe void RequestHugePages(Span<byte> memory)
    {
        fixed (byte* first = memory)
        {
            // Ignore the result. If huge pages aren't supported, madvise fails and regular pages are used.
            var start = ((nint)first + Environment.SystemPageSize - 1) & -Environment.SystemPageSize;
            _ = Advise(start, (nuint)Math.Max(0, (nint)first + memory.Length - start), MadvHugePage);
        }
    }

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "madvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Advise(nint start, nuint bytes, int advice);
}

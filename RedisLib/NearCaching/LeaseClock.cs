using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RedisLib.NearCaching;

/// <summary>
/// The clock of leases. It goes on while the machine sleeps, or a laptop would wake up and trust its lease. The runtime's clock does so
/// only on Windows.
/// </summary>
internal sealed partial class LeaseClock(TimeProvider time)
{
    private const int BootTimeOfLinux = 7;
    private const int MonotonicRawOfMacOS = 4;

    private static readonly int ClockId = OperatingSystem.IsLinux() ? BootTimeOfLinux : MonotonicRawOfMacOS;

    [SupportedOSPlatformGuard("linux")]
    [SupportedOSPlatformGuard("macos")]
    private readonly bool _isNative =
        time == TimeProvider.System && (OperatingSystem.IsLinux() || OperatingSystem.IsMacOS()) && GetTime(ClockId, out _) == 0;

    public TimeSpan Now
    {
        get
        {
            if (!_isNative)
            {
                return time.GetElapsedTime(0);
            }

            _ = GetTime(ClockId, out var now);
            return new TimeSpan((now.Seconds * TimeSpan.TicksPerSecond) + (now.Nanoseconds / TimeSpan.NanosecondsPerTick));
        }
    }

    [SupportedOSPlatform("linux")]
    [SupportedOSPlatform("macos")]
    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    [SuppressGCTransition]
    private static partial int GetTime(int clockId, out TimeSpec time);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimeSpec(nint Seconds, nint Nanoseconds);
}

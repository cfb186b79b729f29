using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RedisTopologies.Shared;

/// <summary>
/// A monotonic clock for leases that keeps running while the machine is suspended, so that an expired lease doesn't appear valid after
/// resuming. The .NET clock behaves this way only on Windows.
/// </summary>
internal sealed partial class LeaseClock(TimeProvider time)
{
    private const int LinuxClockBootTime = 7;
    private const int MacOSClockMonotonicRaw = 4;

    private static readonly int ClockId = OperatingSystem.IsLinux() ? LinuxClockBootTime : MacOSClockMonotonicRaw;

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

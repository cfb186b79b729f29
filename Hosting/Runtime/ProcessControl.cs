using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>Freezes and thaws a process, for which .NET has no call.</summary>
internal static partial class ProcessControl
{
    // macOS and the BSDs have other numbers than Linux.
    private static int StopSignal => OperatingSystem.IsLinux() ? 19 : 17;

    private static int ContinueSignal => OperatingSystem.IsLinux() ? 18 : 19;

    /// <summary>Freezes a process. Windows counts the calls: each needs its own <see cref="Resume"/>.</summary>
    /// <exception cref="Win32Exception">The system refuses.</exception>
    public static void Pause(Process process) =>
        Check(OperatingSystem.IsWindows() ? NtSuspendProcess(process.SafeHandle) : Signal(process.Id, StopSignal));

    /// <summary>Thaws a process.</summary>
    /// <exception cref="Win32Exception">The system refuses.</exception>
    public static void Resume(Process process) =>
        Check(OperatingSystem.IsWindows() ? NtResumeProcess(process.SafeHandle) : Signal(process.Id, ContinueSignal));

    private static void Check(int result)
    {
        if (result < 0)
        {
            throw OperatingSystem.IsWindows() ? new Win32Exception($"Windows refuses with status 0x{result:X8}.") : new Win32Exception();
        }
    }

    [UnsupportedOSPlatform("windows")]
    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int Signal(int process, int signal);

    [SupportedOSPlatform("windows")]
    [LibraryImport("ntdll.dll")]
    private static partial int NtSuspendProcess(SafeProcessHandle process);

    [SupportedOSPlatform("windows")]
    [LibraryImport("ntdll.dll")]
    private static partial int NtResumeProcess(SafeProcessHandle process);
}

using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Suspends and resumes processes through native calls, because .NET has no API for this.</summary>
internal static partial class ProcessControl
{
    // SIGSTOP and SIGCONT have different numbers on Linux than on macOS and the BSDs.
    private static int StopSignal => OperatingSystem.IsLinux() ? 19 : 17;

    private static int ContinueSignal => OperatingSystem.IsLinux() ? 18 : 19;

    /// <summary>Suspends a process. On Windows, each call must be matched by a call to <see cref="Resume"/>.</summary>
    /// <exception cref="Win32Exception">The system call failed.</exception>
    public static void Pause(Process process) =>
        Check(OperatingSystem.IsWindows() ? NtSuspendProcess(process.SafeHandle) : Signal(process.Id, StopSignal));

    /// <summary>Resumes a suspended process.</summary>
    /// <exception cref="Win32Exception">The system call failed.</exception>
    public static void Resume(Process process) =>
        Check(OperatingSystem.IsWindows() ? NtResumeProcess(process.SafeHandle) : Signal(process.Id, ContinueSignal));

    private static void Check(int result)
    {
        if (result < 0)
        {
            throw OperatingSystem.IsWindows() ? new Win32Exception($"The call failed with NTSTATUS 0x{result:X8}.") : new Win32Exception();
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

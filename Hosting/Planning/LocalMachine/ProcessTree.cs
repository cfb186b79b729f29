using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Lists the parent of each process, because .NET has no API for this.</summary>
internal static partial class ProcessTree
{
    /// <summary>The <c>PROCESS_QUERY_LIMITED_INFORMATION</c> access right on Windows.</summary>
    private const int QueryAccess = 0x1000;

    /// <summary>The timeout for <c>ps</c>, which normally takes a fraction of a second.</summary>
    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns the IDs of the processes that can be inspected, keyed by the ID of their parent.</summary>
    /// <remarks>On Unix, the leader of a process group counts as a parent too, because an orphan gets a new parent.</remarks>
    public static ILookup<string, string> ListChildren() =>
        (OperatingSystem.IsWindows() ? LinkToParents([.. ListOnWindows()])
            : Platform.HasSocketDiagnostics ? ListOnLinux() : ListWithPs())
            .SelectMany(ids => ids.Distinct().Skip(1), (ids, parent) => (Id: ids[0], Parent: parent))
            .ToLookup(pair => pair.Parent, pair => pair.Id, StringComparer.Ordinal);

    /// <summary>Returns the ID of a process, followed by those of its descendants.</summary>
    public static List<string> WithDescendants(string process, ILookup<string, string> children)
    {
        List<string> family = [process];
        for (var next = 0; next < family.Count; next++)
        {
            family.AddRange([.. children[family[next]].Except(family)]);
        }

        return family;
    }

    /// <summary>Returns the ID of each process and of its parent, unless a newer process has taken the parent's ID.</summary>
    /// <remarks>Windows keeps reporting the ID of a parent that has exited, and reuses that ID.</remarks>
    internal static IEnumerable<string[]> LinkToParents(IReadOnlyList<(long Id, long Parent, long Created)> processes)
    {
        var created = processes.ToLookup(process => process.Id, process => process.Created);
        return processes.Where(process => created[process.Parent].All(time => time <= process.Created))
            .Select(string[] (process) => [$"{process.Id}", $"{process.Parent}"]);
    }

    private static IEnumerable<string[]> ListWithPs() =>
        ProcessRunner.Run(ListTimeout, "ps", "-A", "-o", "pid=", "-o", "ppid=", "-o", "pgid=").Output
            .Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private static IEnumerable<string[]> ListOnLinux() => Directory.EnumerateDirectories("/proc").Select(Path.GetFileName)
        .Where(name => char.IsAsciiDigit(name![0])).Select(string[] (id) =>
        {
            try
            {
                // The line is "id (name) state parent group ...", and the name can contain anything.
                var status = File.ReadAllText($"/proc/{id}/stat");
                return status[(status.LastIndexOf(')') + 1)..].Split(' ', 5) is [_, _, var parent, var group, _] 
                    ? [id!, parent, group]
                    : [];
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                return [];
            }
        });

    [SupportedOSPlatform("windows")]
    private static IEnumerable<(long, long, long)> ListOnWindows() => Process.GetProcesses().SelectMany(InspectOnWindows);

    [SupportedOSPlatform("windows")]
    private static IEnumerable<(long, long, long)> InspectOnWindows(Process process)
    {
        using (process)
        {
            // PROCESS_BASIC_INFORMATION consists of six pointer-sized fields, and the last is the parent's ID.
            using var handle = OpenProcess(QueryAccess, inherits: 0, process.Id);
            Span<nint> fields = stackalloc nint[6];
            return !handle.IsInvalid && NtQueryInformationProcess(handle, 0, fields, fields.Length * nint.Size, out _) == 0
                && GetProcessTimes(handle, out var created, out _, out _, out _) != 0
                ? [(process.Id, fields[^1], created)]
                : [];
        }
    }

    [SupportedOSPlatform("windows")]
    [LibraryImport("kernel32.dll")]
    private static partial Microsoft.Win32.SafeHandles.SafeProcessHandle OpenProcess(int access, int inherits, int id);

    [SupportedOSPlatform("windows")]
    [LibraryImport("kernel32.dll")]
    private static partial int GetProcessTimes(SafeHandle process, out long created, out long exited, out long kernel, out long user);

    [SupportedOSPlatform("windows")]
    [LibraryImport("ntdll.dll")]
    private static partial int NtQueryInformationProcess(SafeHandle process, int kind, Span<nint> information, int length, out int written);
}

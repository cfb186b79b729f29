using NodeAgent.Host.Common;

namespace NodeAgent.Host.Platform;

/// <summary>Implements the commands <c>ready</c> and <c>alive</c>, which the launcher runs only if its own check fails.</summary>
internal static class HealthProbe
{
    public const string Ready = "ready";
    public const string Alive = "alive";
    public const string FileName = "health";

    /// <summary>The age of the last report at which the agent is killed.</summary>
    private static readonly TimeSpan FrozenTime = TimeSpan.FromSeconds(30);

    /// <summary>The time that a frozen agent gets to report again, in case the whole container was paused.</summary>
    private static readonly TimeSpan RecheckDelay = TimeSpan.FromSeconds(1.5);

    public static int Run(string directory, string command) => Check(directory, command) is { } reason ? Output.Fail(reason) : 0;

    /// <summary>Returns the reason why a check fails, or null if it passes.</summary>
    public static string? Check(string directory, string command)
    {
        var report = Read(directory);
        if (report?.Age > FrozenTime)
        {
#pragma warning disable RS0030 // The command has nothing else to do, and a timer would start more threads.
            Thread.Sleep(RecheckDelay);
#pragma warning restore RS0030
            report = Read(directory);
        }

        if (report?.Age > FrozenTime && OperatingSystem.IsLinux())
        {
            _ = Libc.Kill(report.Process, Libc.KillSignal);
            return "the agent stopped responding, so it was killed to restart the node";
        }

        return report is null ? "the agent isn't running"
            : report.Age > HealthFiles.Validity ? "the agent isn't responding"
            : command == Ready ? report.Problem
            : report.IsAlive ? null
            : report.Problem ?? "the server isn't responding";
    }

    /// <summary>Returns the start time of a process, which distinguishes it from an earlier process that had the same ID.</summary>
    public static string? GetStartTime(int process)
    {
        const int FieldsBeforeStartTime = 19;
        var status = SmallFile.TryRead($"/proc/{process}/stat");
        return status?[(status.LastIndexOf(')') + 2)..].Split(' ')[FieldsBeforeStartTime];
    }

    private static Report? Read(string directory)
    {
        var lines = SmallFile.TryRead(Path.Combine(directory, FileName))?.Split('\n', 2);
        return lines?[0].Split(' ') is [var id, var start, var time, var alive]
            && int.TryParse(id, out var process) && long.TryParse(time, out var milliseconds) && GetStartTime(process) == start
                ? new(process, Deadline.Now - TimeSpan.FromMilliseconds(milliseconds), alive == "1", lines.Length > 1 ? lines[1] : null)
                : null;
    }

    private sealed record Report(int Process, TimeSpan Age, bool IsAlive, string? Problem);
}

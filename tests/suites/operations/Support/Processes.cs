using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using TestServers;

namespace Operations.Support;

/// <summary>Starts and signals processes.</summary>
internal static class Processes
{
    public const string SystemPath = "/usr/bin:/bin:/usr/sbin:/sbin";

    public static string Dotnet { get; } = Environment.ProcessPath!;

    /// <summary>Starts a process, and passes each line of its output and its errors to a callback.</summary>
    public static Process Start(IEnumerable<string> command, Action<string> onLine)
    {
        var start = new ProcessStartInfo(command.First(), command.Skip(1))
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        var process = Process.Start(start)!;
        process.OutputDataReceived += Forward;
        process.ErrorDataReceived += Forward;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;

        void Forward(object sender, DataReceivedEventArgs line)
        {
            if (line.Data is { } text)
            {
                onLine(text);
            }
        }
    }

    public static async Task<(bool Succeeded, string Output)> TryRunAsync(params IEnumerable<string> command)
    {
        var lines = new ConcurrentQueue<string>();
        using var process = Start(command, lines.Enqueue);
        await process.WaitForExitAsync();
        return (process.ExitCode == 0, string.Join('\n', lines));
    }

    /// <summary>Runs a command that must succeed.</summary>
    /// <exception cref="InvalidOperationException">The command failed.</exception>
    public static async Task RunAsync(params IEnumerable<string> command)
    {
        if (await TryRunAsync(command) is (false, var output))
        {
            throw new InvalidOperationException($"'{string.Join(' ', command)}' failed: {output}");
        }
    }

    /// <summary>Sends a signal, unless the process has exited.</summary>
    public static void Signal(int processId, int signal)
    {
        try
        {
            Signals.Send(processId, signal);
        }
        catch (Win32Exception)
        {
            // The process has exited.
        }
    }

    /// <summary>Signals a process and its descendants. Parents come first, so that they can't start more children.</summary>
    public static void SignalTree(int processId, int signal)
    {
        // List the children before and after the signal. SIGKILL reparents them, and a process can fork just before SIGSTOP.
        var children = GetChildren(processId);
        Signal(processId, signal);
        Array.ForEach([.. children.Union(GetChildren(processId))], child => SignalTree(child, signal));
    }

    /// <summary>Returns the children of all threads of a process. The result is empty if the process has exited.</summary>
    public static int[] GetChildren(int processId)
    {
        try
        {
            return
            [
                .. Directory.GetDirectories($"/proc/{processId}/task")
                    .Select(task => ReadProcFile(processId, $"task/{Path.GetFileName(task)}/children"))
                    .SelectMany(children => children.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Select(int.Parse),
            ];
        }
        catch (IOException)
        {
            return [];
        }
    }

    /// <summary>Returns a process and its descendants.</summary>
    public static int[] GetTree(int processId) => [processId, .. GetChildren(processId).SelectMany(GetTree)];

    /// <summary>Reads a file from a process's directory in <c>/proc</c>. The result is empty if the process has exited.</summary>
    public static string ReadProcFile(int processId, string name)
    {
        try
        {
            return File.ReadAllText($"/proc/{processId}/{name}");
        }
        catch (IOException)
        {
            return "";
        }
    }
}

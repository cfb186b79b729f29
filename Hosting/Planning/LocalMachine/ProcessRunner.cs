using System.ComponentModel;
using System.Diagnostics;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Runs commands, such as those of the container engine, and captures their output.</summary>
internal static class ProcessRunner
{
    /// <summary>
    /// Represents the result of running a command. <see cref="ExitCode"/> is null if the command couldn't be started or timed out.
    /// </summary>
    internal readonly record struct Result(int? ExitCode, string Output, string Error)
    {
        public bool Succeeded => ExitCode == 0;
    }

    public static Result Run(TimeSpan timeout, string command, params string[] arguments) =>
        RunIn(directory: null, timeout, command, arguments);

    public static Result RunIn(string? directory, TimeSpan timeout, string command, params string[] arguments)
    {
        var start = new ProcessStartInfo(command, arguments)
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        try
        {
            using var process = Process.Start(start);
            if (process is null)
            {
                return new(null, string.Empty, $"{command} could not be started");
            }

            var output = ReadUntilExitAsync(process, process.StandardOutput);
            var error = ReadUntilExitAsync(process, process.StandardError);

            // Use Task.Wait instead of Process.WaitForExit to avoid thread pool starvation.
            // The thread pool adds threads faster when it detects that a thread is blocked on a task.
            if (!Task.WhenAll(output, error).Wait(timeout))
            {
                process.Kill(entireProcessTree: true);
                return new(null, string.Empty, $"{command} timed out after {timeout.TotalSeconds} s");
            }

            return new(process.ExitCode, output.GetAwaiter().GetResult().Trim(), FirstLine(error.GetAwaiter().GetResult()));
        }
        catch (Win32Exception)
        {
            return new(null, string.Empty, $"{command} is not installed");
        }
    }

    /// <summary>Runs a command that prints little and has no time limit. Canceling the token kills it.</summary>
    public static async Task WaitAsync(string command, string[] arguments, CancellationToken cancellationToken)
    {
        using var process = Process.Start(new ProcessStartInfo(command, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        })!;
        var killing = cancellationToken.Register(() => process.Kill(entireProcessTree: true));
        await using (killing.ConfigureAwait(false))
        {
            await process.WaitForExitAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Reads a stream and waits for the process on a dedicated thread, so that a busy thread pool can't cause a timeout.</summary>
    private static Task<string> ReadUntilExitAsync(Process process, StreamReader stream) => Task.Factory.StartNew(
        () =>
        {
            var text = stream.ReadToEnd();
            process.WaitForExit();
            return text;
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    private static string FirstLine(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        .FirstOrDefault(string.Empty);
}

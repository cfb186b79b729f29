using System.ComponentModel;
using System.Diagnostics;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Runs commands such as docker and kubectl, and captures their output. Deployment tests register a subclass.</summary>
internal class ProcessRunner
{
    /// <summary>The error code for a missing file, on both Windows and Unix.</summary>
    private const int FileNotFound = 2;

    public static ProcessRunner Default { get; } = new();

    /// <summary>Gets the command of the container runtime that <c>ASPIRE_CONTAINER_RUNTIME</c> selects or that was detected.</summary>
    public virtual string ContainerCommand => Machine.ContainerRuntime.Command;

    /// <inheritdoc cref="RunIn"/>
    public static ProcessResult Run(TimeSpan timeout, string command, params string[] arguments) =>
        RunIn(directory: null, timeout, command, arguments);

    /// <summary>Runs a command synchronously. The result has only the first line of the standard error.</summary>
    public static ProcessResult RunIn(string? directory, TimeSpan timeout, string command, params string[] arguments)
    {
        // Block on a task instead of Process.WaitForExit to avoid thread pool starvation. The thread pool detects a blocked task, and adds
        // threads sooner.
        var result = Default.RunAsync([command, .. arguments], directory, timeout, CancellationToken.None).GetAwaiter().GetResult();
        return result with { Error = result.Error.Split('\n')[0].TrimEnd() };
    }

    /// <summary>Runs a command until it exits or times out.</summary>
    /// <param name="command">The executable, followed by its arguments.</param>
    /// <param name="directory">The working directory, or null to use the current directory.</param>
    /// <param name="timeout">The time after which the process is killed.</param>
    /// <param name="cancellationToken">A token that kills the process when canceled.</param>
    public virtual async Task<ProcessResult> RunAsync(
        IReadOnlyList<string> command, string? directory, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var process = new Process();
        process.StartInfo = new(command[0], command.Skip(1))
        {
            WorkingDirectory = directory,
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        try
        {
            process.Start();

            // Close standard input so that a tool that prompts for input fails instead of hanging.
            process.StandardInput.Close();
            var streams = await Task.WhenAll(ReadAsync(process, process.StandardOutput), ReadAsync(process, process.StandardError))
                .WaitAsync(timeout, cancellationToken).ConfigureAwait(false);
            return new(process.ExitCode, streams[0].Trim(), streams[1].Trim());
        }
        catch (Win32Exception failure)
        {
            var isMissing = failure.NativeErrorCode == FileNotFound && (directory is null || Directory.Exists(directory));
            return new(null, string.Empty, isMissing ? $"{command[0]} is not installed" : failure.Message);
        }
        catch (Exception failure) when (failure is TimeoutException or OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            cancellationToken.ThrowIfCancellationRequested();
            return new(null, string.Empty, $"{command[0]} timed out after {timeout.TotalSeconds} s");
        }
    }

    /// <summary>Reads a stream and waits for the process on a dedicated thread, so that a busy thread pool can't cause a timeout.</summary>
    private static Task<string> ReadAsync(Process process, StreamReader stream) => Task.Factory.StartNew(
        () =>
        {
            var text = stream.ReadToEnd();
            process.WaitForExit();
            return text;
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);
}

/// <summary>Represents the result of running a command.</summary>
/// <param name="ExitCode">The exit code, or null if the command couldn't be started or timed out.</param>
/// <param name="Output">The standard output.</param>
/// <param name="Error">The standard error, or the reason that there is no exit code.</param>
internal sealed record ProcessResult(int? ExitCode, string Output, string Error)
{
    public bool Succeeded => ExitCode == 0;
}

using System.ComponentModel;
using System.Diagnostics;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Runs command-line tools such as docker and kubectl. Tests replace this class by registering a subclass as a service.</summary>
internal class CommandRunner
{
    /// <summary>Gets the command of the container runtime that <c>ASPIRE_CONTAINER_RUNTIME</c> selects or that was detected.</summary>
    public virtual string ContainerCommand => Machine.ContainerRuntime.Command;

    /// <summary>Runs a command until it exits or times out.</summary>
    /// <param name="command">The executable, followed by its arguments.</param>
    /// <param name="directory">The working directory, or null to use the current directory.</param>
    /// <param name="timeout">The time after which the process is killed.</param>
    /// <param name="cancellationToken">A token that kills the process when canceled.</param>
    public virtual async Task<CommandResult> RunAsync(
        IReadOnlyList<string> command, string? directory, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var process = new Process();
        process.StartInfo = new ProcessStartInfo(command[0], command.Skip(1))
        {
            WorkingDirectory = directory,
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(timeout);
        try
        {
            process.Start();

            // Close standard input so that a tool that prompts for input fails instead of hanging.
            process.StandardInput.Close();
            var streams = await Task.WhenAll(
                process.StandardOutput.ReadToEndAsync(deadline.Token), process.StandardError.ReadToEndAsync(deadline.Token))
                .ConfigureAwait(false);
            await process.WaitForExitAsync(deadline.Token).ConfigureAwait(false);
            return new(process.ExitCode == 0, streams[0].Trim(), streams[1].Trim());
        }
        catch (Win32Exception)
        {
            return new(false, string.Empty, $"{command[0]} couldn't be started. Install it and add it to PATH.");
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            cancellationToken.ThrowIfCancellationRequested();
            return new(false, string.Empty, $"The command timed out after {timeout}.");
        }
    }
}

/// <summary>Represents the result of running a command-line tool.</summary>
/// <param name="Succeeded">Whether the command exited with code 0.</param>
/// <param name="Output">The standard output.</param>
/// <param name="Error">The standard error, or the reason why the command didn't run to completion.</param>
internal sealed record CommandResult(bool Succeeded, string Output, string Error);

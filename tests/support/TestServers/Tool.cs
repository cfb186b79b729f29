using System.Diagnostics;

namespace TestServers;

/// <summary>Runs a command-line tool and waits for it to exit.</summary>
public static class Tool
{
    /// <summary>The timeout for running a tool, with a generous margin for busy machines.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);

    /// <summary>Runs a command and returns its standard output.</summary>
    /// <param name="command">The executable to run.</param>
    /// <param name="arguments">The command-line arguments.</param>
    /// <param name="folder">The working directory, or <see langword="null"/> to use the current directory.</param>
    /// <param name="input">The text to write to standard input.</param>
    /// <exception cref="InvalidOperationException">The exit code was nonzero. The message includes the output.</exception>
    public static async Task<string> RunAsync(string command, IReadOnlyList<string> arguments, string? folder = null, string input = "")
    {
        var start = new ProcessStartInfo(command, arguments)
        {
            WorkingDirectory = folder ?? "",
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        using var process = Process.Start(start) ?? throw new InvalidOperationException($"{command} did not start.");
        using var limit = new CancellationTokenSource(Limit);
        var output = process.StandardOutput.ReadToEndAsync(limit.Token);
        var errors = process.StandardError.ReadToEndAsync(limit.Token);
        try
        {
            await WriteAsync(process.StandardInput, input, limit.Token);
            await process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }

        return process.ExitCode == 0
            ? await output
            : throw new InvalidOperationException($"{command} exited with code {process.ExitCode}:\n{await output}\n{await errors}");
    }

    private static async Task WriteAsync(StreamWriter writer, string input, CancellationToken cancellationToken)
    {
        try
        {
            await using (writer)
            {
                await writer.WriteAsync(input.AsMemory(), cancellationToken);
            }
        }
        catch (IOException)
        {
            // The command has exited without reading its input. The exit code determines whether it succeeded.
        }
    }
}

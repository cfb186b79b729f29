using System.Diagnostics;
using System.Text;

namespace Conformance.Tests.Tools;

/// <summary>Runs an interactive program in a pseudo-terminal so that a test can read its output and type input.</summary>
internal sealed class Terminal : IDisposable
{
    /// <summary>The time to wait for expected output, with a generous margin for busy machines.</summary>
    private static readonly TimeSpan OutputTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The terminal width. Without an explicit size, a program would query the cursor position, which this terminal doesn't support.
    /// </summary>
    private const int Columns = 200;
    private const int Rows = 50;

    private readonly StringBuilder _output = new();
    private readonly byte[] _buffer = new byte[4096];
    private readonly Process _process;
    private int _seen;

    private Terminal(Process process) => _process = process;

    /// <summary>Gets all output read from the program so far.</summary>
    public string Output => _output.ToString();

    public static Terminal Start(string command)
    {
        var start = new ProcessStartInfo(
            "script", ["--quiet", "--return", "--command", $"stty cols {Columns} rows {Rows} && {command}", "/dev/null"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
            Environment = { ["TERM"] = "xterm" },
        };
        return new Terminal(Process.Start(start) ?? throw new InvalidOperationException("script did not start: is bsdutils installed?"));
    }

    /// <summary>
    /// Waits until the text appears after the previous match. Wait for the prompt before typing, because earlier input is lost.
    /// </summary>
    public async Task ExpectAsync(string text)
    {
        using var limit = new CancellationTokenSource(OutputTimeout);
        int found;
        while ((found = Output.IndexOf(text, _seen, StringComparison.Ordinal)) < 0)
        {
            int count;
            try
            {
                count = await _process.StandardOutput.BaseStream.ReadAsync(_buffer, limit.Token);
            }
            catch (OperationCanceledException exception)
            {
                throw new TimeoutException($"Timed out waiting for '{text}' after offset {_seen} in:\n{Output}", exception);
            }

            _output.Append(count > 0
                ? Encoding.UTF8.GetString(_buffer, 0, count)
                : throw new InvalidOperationException($"The process exited before printing '{text}':\n{Output}"));
        }

        _seen = found + text.Length;
    }

    /// <summary>Types a line of input followed by Enter.</summary>
    public async Task TypeAsync(string line)
    {
        await _process.StandardInput.WriteAsync(line + "\r");
        await _process.StandardInput.FlushAsync();
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
        }

        _process.Dispose();
    }
}

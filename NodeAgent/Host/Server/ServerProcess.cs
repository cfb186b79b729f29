using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using NodeAgent.Core;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Server;

/// <summary>Runs the server as a child process, and copies its output to the node's log.</summary>
internal sealed class ServerProcess(IReadOnlyList<string> command)
{
    /// <summary>The exit code with which a shell reports a command that it can't run.</summary>
    private const int NotFoundCode = 127;

    /// <summary>The amount of output to keep. It's enough for the reason of a failed start, and a crash report after it.</summary>
    public const int TailBytes = 64 * 1024;

    /// <summary>The size of the buffer through which the output is copied.</summary>
    private const int BufferBytes = 8 * 1024;

    /// <summary>The time to wait for the last output. A process that the server forked can keep the pipes open.</summary>
    private static readonly TimeSpan OutputTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>The time to wait for a killed server, which can be blocked by its disk.</summary>
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private volatile Process? _process;
    private bool _isExiting;

    public async Task<ServerExit> RunAsync()
    {
        var start = new ProcessStartInfo(command[0], command.Skip(1))
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        if (OperatingSystem.IsLinux() || OperatingSystem.IsWindows())
        {
            start.KillOnParentExit = true;
        }

        // Ctrl+Break reaches a whole process group, but the server must keep running until the agent has handed over its role.
        if (OperatingSystem.IsWindows())
        {
            start.CreateNewProcessGroup = true;
        }

        Process process;
        try
        {
            lock (_gate)
            {
                _process = process = _isExiting ? throw new Win32Exception("The agent is exiting.") : Process.Start(start)!;
            }
        }
        catch (Win32Exception exception)
        {
            Output.WriteLine(exception.Message);
            return new(NotFoundCode, exception.Message);
        }

        List<byte> tail = [];
        var copied = Task.WhenAll(
            CopyAsync(process.StandardOutput, Console.OpenStandardOutput(), tail),
            CopyAsync(process.StandardError, Console.OpenStandardError(), tail));
        await process.WaitForExitAsync(CancellationToken.None);
        _process = null;
        var code = process.ExitCode;
        process.Dispose();
        _ = await Deadline.WaitAsync(copied, OutputTimeout);
        lock (tail)
        {
            return new(code, Encoding.UTF8.GetString([.. tail]));
        }
    }

    /// <summary>Sends SIGTERM, which makes the server save its data and exit.</summary>
    [UnsupportedOSPlatform("windows")]
    public void Terminate()
    {
        if (_process is { HasExited: false } process)
        {
            _ = process.SafeHandle.Signal(PosixSignal.SIGTERM);
        }
    }

    public void Kill()
    {
        if (_process is { HasExited: false } process)
        {
            process.Kill();
        }
    }

    /// <summary>Kills the server before the agent exits, because peers take that exit as evidence. It's thread-safe.</summary>
    public void KillAndWait()
    {
        // The core can still be running, and would restart the server.
        lock (_gate)
        {
            _isExiting = true;
        }

        try
        {
            Kill();
            _ = _process?.WaitForExit(KillTimeout);
        }
        catch (InvalidOperationException)
        {
            // The server has just exited.
        }
    }

    private static Task CopyAsync(StreamReader source, Stream target, List<byte> tail) => Task.Factory.StartNew(
        () =>
        {
            using (source)
            using (target)
            {
                var buffer = new byte[BufferBytes];
                while (source.BaseStream.Read(buffer) is > 0 and var count)
                {
                    lock (tail)
                    {
                        tail.AddRange(buffer.AsSpan(0, count));
                        tail.RemoveRange(0, Math.Max(0, tail.Count - TailBytes));
                    }

                    Output.Write(target, buffer.AsSpan(0, count));
                }
            }
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);
}

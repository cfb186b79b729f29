using System.Collections.Concurrent;
using System.Diagnostics;

namespace TestServers;

/// <summary>Starts child processes that the kernel kills when this process exits for any reason.</summary>
/// <remarks>
/// The parent-death signal is tied to the thread that started the child, so all children are started from one long-lived thread.
/// </remarks>
internal static class ProcessStarter
{
    // Processes are started rarely, so this limit only guards against unbounded queue growth.
    private const int MaxWaiting = 1024;

    private static readonly BlockingCollection<(ProcessStartInfo Start, Action<string> TakeError, TaskCompletionSource<Process> Result)>
        Requests = new(MaxWaiting);

    static ProcessStarter() => new Thread(Run) { IsBackground = true, Name = "process starter" }.UnsafeStart();

    /// <summary>Starts a process and discards its output.</summary>
    /// <exception cref="InvalidOperationException">The process couldn't be started.</exception>
    public static Task<Process> StartAsync(string program, params IEnumerable<string> arguments) =>
        StartAsync(program, _ => { }, arguments);

    /// <summary>Starts a process with additional environment variables and passes each line of its standard error to a callback.</summary>
    /// <inheritdoc cref="StartAsync(string, IEnumerable{string})" path="/exception"/>
    public static Task<Process> StartAsync(
        string program, Action<string> onErrorLine, IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null)
    {
        var start = new ProcessStartInfo("setpriv", ["--pdeathsig", "KILL", program, .. arguments])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        var result = new TaskCompletionSource<Process>(TaskCreationOptions.RunContinuationsAsynchronously);
        Requests.Add((start, onErrorLine, result));
        return result.Task;
    }

    private static void Run()
    {
        foreach (var (start, onErrorLine, result) in Requests.GetConsumingEnumerable())
        {
            try
            {
                var process = new Process { StartInfo = start };
                process.ErrorDataReceived += (_, line) => onErrorLine(line.Data ?? "");
                process.Start();
                process.BeginOutputReadLine();
                process.BeginErrorReadLine();
                result.SetResult(process);
            }
            catch (Exception exception)
            {
                result.SetException(new InvalidOperationException($"Cannot start {start.FileName}: is util-linux installed?", exception));
            }
        }
    }
}

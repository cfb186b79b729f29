using System.Collections.Concurrent;
using System.Diagnostics;

namespace TestServers;

/// <summary>A RaftNode server that runs as a separate process.</summary>
internal sealed class ProcessRun(Process process, ConcurrentQueue<string> errors) : IServerRun
{
    public int ProcessId => process.Id;

    public bool IsRunning => !process.HasExited;

    public int ExitCode => process.ExitCode;

    public string Errors => string.Concat(errors.Select(line => line + Environment.NewLine));

    public static StartServer With(IReadOnlyDictionary<string, string>? environment) => async arguments =>
    {
        var errors = new ConcurrentQueue<string>();
        var build = environment?.GetValueOrDefault(RaftNodeProcess.BuildVariable) ?? AppContext.BaseDirectory;
        string[] command = ["exec", Path.Combine(build, "RaftNode.dll"), .. arguments];
        return new ProcessRun(await ProcessStarter.StartAsync("dotnet", errors.Enqueue, command, environment), errors);
    };

    public void Send(int signal) => Signals.Send(process.Id, signal);

    public Task WaitForExitAsync() => process.WaitForExitAsync();

    public void Dispose() => process.Dispose();
}

using System.Runtime.InteropServices;

namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Handles the signals of the AppHost's process, and sets its exit code regardless of how <c>Main</c> ends.</summary>
internal sealed class DrillProcess
{
    private readonly DrillConsole _console;
    private readonly PosixSignalRegistration[] _signals;
    private readonly TaskCompletionSource _interrupted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public DrillProcess(DrillConsole console)
    {
        _console = console;
        PosixSignal[] signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGQUIT, PosixSignal.SIGHUP];
        _signals = Array.ConvertAll(signals, signal => PosixSignalRegistration.Create(signal, OnSignal));
        AppDomain.CurrentDomain.UnhandledException += (_, failure) => Exit((Exception)failure.ExceptionObject);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => OnExit();
    }

    /// <summary>Gets a task that completes when a signal asks the process to exit.</summary>
    public Task Interrupted => _interrupted.Task;

    /// <summary>Gets or sets a function that stops the application and returns the result. It's null until something starts.</summary>
    public Func<DrillExitCode>? Finish { get; set; }

    /// <summary>Returns the result of a function, or prints its error and exits.</summary>
    public T ExitOnError<T>(Func<T> prepare)
    {
        try
        {
            return prepare();
        }
        catch (DistributedApplicationException failure)
        {
            Exit(failure);
            throw;
        }
    }

    private void Exit(Exception failure)
    {
        _console.WriteError(failure);
        Environment.Exit((int)DrillExitCode.NotStarted);
    }

    /// <summary>Cancels the drill. A second signal doesn't skip the cleanup, because <c>dotnet run</c> can repeat the first.</summary>
    private void OnSignal(PosixSignalContext signal)
    {
        signal.Cancel = true;
        if (!_interrupted.TrySetResult())
        {
            return;
        }

        _console.Announce("Canceling the drill and cleaning up.");
        if (Finish is null)
        {
            Environment.Exit((int)DrillExitCode.Inconclusive);
        }
    }

    private void OnExit()
    {
        var code = Finish?.Invoke() ?? DrillExitCode.NotStarted;
        Environment.ExitCode = (int)(Interrupted.IsCompleted && code != DrillExitCode.Findings ? DrillExitCode.Inconclusive : code);
        GC.KeepAlive(_signals);
    }
}

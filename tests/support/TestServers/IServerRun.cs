namespace TestServers;

/// <summary>Starts a RaftNode server with the specified command-line arguments.</summary>
public delegate Task<IServerRun> StartServer(string[] arguments);

/// <summary>
/// Represents a RaftNode server from startup to exit, running either as a separate process or on a thread in the test process.
/// </summary>
public interface IServerRun : IDisposable
{
    int ProcessId { get; }

    bool IsRunning { get; }

    int ExitCode { get; }

    /// <summary>Gets the text that the server has written to standard error.</summary>
    string Errors { get; }

    /// <summary>Sends one of the <see cref="Signals"/> to the server, or emulates the signal for an in-process server.</summary>
    void Send(int signal);

    Task WaitForExitAsync();
}

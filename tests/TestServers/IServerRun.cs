namespace TestServers;

/// <summary>Starts RaftNode with the arguments of its command line.</summary>
public delegate Task<IServerRun> StartServer(string[] arguments);

/// <summary>One run of RaftNode, from its start to its end: a process, or a thread of the tests.</summary>
public interface IServerRun : IDisposable
{
    int ProcessId { get; }

    bool IsRunning { get; }

    int ExitCode { get; }

    /// <summary>The text of its standard error stream.</summary>
    string Errors { get; }

    /// <summary>Sends one of <see cref="Signals"/>, or does what that signal does.</summary>
    void Send(int signal);

    Task WaitForEndAsync();
}

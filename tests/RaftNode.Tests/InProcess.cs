using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Embedding;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using TestServers;

namespace RaftNode.Tests;

/// <summary>Starts servers and Raft groups on threads in the test process, which is much cheaper than starting a process.</summary>
/// <remarks>
/// An in-process server can be killed only between event loop iterations. Use a real process to test torn writes, signals, exit codes,
/// environment variables or process memory.
/// </remarks>
internal static class InProcess
{
    /// <summary>Arguments that set an election timeout long enough to tolerate stalls on a busy machine.</summary>
    public static readonly string[] LongElectionTimeout = ["--raft.election-timeout", "2000"];

    public static Task<RaftNodeProcess> StartAsync(params string[] arguments) => RaftNodeProcess.StartWithAsync(RunAsync, arguments);

    /// <inheritdoc cref="RaftGroupServers.StartAsync"/>
    public static Task<RaftGroupServers> StartNodesAsync(int count, params string[] settings) =>
        RaftGroupServers.StartWithAsync(RunAsync, count, settings);

    /// <inheritdoc cref="RaftGroupServers.FormAsync(int, string[])"/>
    public static Task<RaftGroupServers> FormGroupAsync(int count = 3, params string[] settings) =>
        RaftGroupServers.FormWithAsync(RunAsync, count, settings);

    private static async Task<IServerRun> RunAsync(string[] arguments)
    {
        var setup = ServerSetup.Read(CommandLine.Read(["--busy-wait-microseconds", "0", .. LongElectionTimeout, .. arguments]));
        var server = new EmbeddedServer(setup, testClock: null, NullLogger.Instance);

        // A startup failure is reported to the caller through the Errors property.
        await server.Opened.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return new ThreadRun(server);
    }

    private sealed class ThreadRun(EmbeddedServer server) : IServerRun
    {
        public int ProcessId => throw new NotSupportedException("An in-process server has no process ID. Use RaftNodeProcess.StartAsync.");

        public bool IsRunning => !server.Stopped.IsCompleted;

        public int ExitCode => Errors.Length == 0 ? 0 : 1;

        public string Errors => IsRunning ? "" : $"{server.Stopped.Result}";

        public void Send(int signal)
        {
            if (signal == Signals.Kill)
            {
                _ = server.KillAsync();
            }
            else if (signal == Signals.Terminate)
            {
                server.Stop();
            }
            else if (signal == Signals.Stop)
            {
                server.PauseAsync().Wait();
            }
            else
            {
                server.Resume();
            }
        }

        public Task WaitForExitAsync() => server.Stopped;

        public void Dispose()
        {
            Assert.True(server.Opened.IsFaulted || ExitCode == 0, Errors);
            Assert.True(server.LeakedBytes == 0, $"The server leaked {server.LeakedBytes} bytes of native memory.");
        }
    }
}

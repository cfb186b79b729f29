using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Microsoft.Extensions.Logging;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using RaftNode.Server.Http;
using RaftNode.Store.Memory;
using RaftNode.Telemetry.Logging.Writers;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Embedding;

/// <summary>
/// Runs a server on a dedicated thread inside a host process. This class is thread-safe, and an instance can't be restarted.
/// </summary>
/// <remarks>
/// This class is the embedded counterpart of Program.cs. Signal handling, console output and telemetry export are left to the host process.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer and can be used after the server stops.")]
internal sealed class EmbeddedServer
{
    /// <summary>
    /// The stack size of the server thread, in bytes. It matches the main thread's stack on Linux, so scripts can nest as deeply as in a
    /// standalone server.
    /// </summary>
    private const int StackBytes = 8 << 20;

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Exception?> _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _killed = new();
    private volatile RedisServer? _server;
    private Pause? _pause;

    /// <summary>Starts the server thread.</summary>
    /// <param name="setup">The server settings, which can be used for only one run.</param>
    /// <param name="testClock">The clock to use for the data, such as key expiration, or null to use the system clock.</param>
    /// <param name="log">The logger.</param>
    public EmbeddedServer(ServerSetup setup, TimeProvider? testClock, ILogger log)
    {
        var machine = new EmbeddedMachine(testClock, _killed.Token);

        // UnsafeStart prevents the caller's execution context, such as its current span, from flowing to the server thread.
        new Thread(() => ThreadMain(setup, machine, log), StackBytes) { IsBackground = true, Name = "raftnode" }.UnsafeStart();
    }

    /// <summary>Gets a task that completes when the server is accepting connections, or fails if the server can't start.</summary>
    public Task Opened => _opened.Task;

    /// <summary>
    /// Gets a task that completes when the server has stopped and released its resources. The result is the exception that stopped the
    /// server, or null.
    /// </summary>
    public Task<Exception?> Stopped => _stopped.Task;

    /// <summary>Gets the metrics cache, or null if the server isn't running.</summary>
    public MetricsCache? Metrics => _server?.Metrics;

    /// <summary>
    /// Gets the amount of native memory that was still allocated when the server stopped, in bytes. Any value other than 0 indicates a
    /// leak.
    /// </summary>
    public long LeakedBytes { get; private set; }

    public bool IsPaused => Volatile.Read(ref _pause) is not null;

    /// <summary>Parses the server settings using the invariant culture, as a standalone server does.</summary>
    /// <exception cref="ConfigurationException">A setting is invalid.</exception>
    public static ServerSetup ReadSetup(CommandLine settings)
    {
        var culture = CultureInfo.CurrentCulture;
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        try
        {
            return ServerSetup.Read(settings);
        }
        finally
        {
            CultureInfo.CurrentCulture = culture;
        }
    }

    /// <summary>Requests a graceful shutdown, like SIGTERM. The server keeps running if it can't save its data.</summary>
    public void Stop()
    {
        _server?.Stop();
        Resume();
    }

    /// <summary>Stops the server after the current event loop iteration, without a leadership transfer or a final snapshot.</summary>
    public Task KillAsync()
    {
        _ = _killed.CancelAsync();
        Resume();
        _server?.Context.Poller.Wake();
        return Stopped;
    }

    /// <summary>
    /// Pauses the server after the current event loop iteration. The operating system still accepts connections and buffers incoming data.
    /// </summary>
    public Task PauseAsync()
    {
        var pause = LazyInitializer.EnsureInitialized(ref _pause, static () => new Pause());
        _server?.Context.Poller.Wake();
        return Task.WhenAny(pause.Paused.Task, pause.Resumed.Task, Stopped);
    }

    public void Resume() => Interlocked.Exchange(ref _pause, null)?.Resumed.SetResult();

    private void ThreadMain(ServerSetup setup, EmbeddedMachine machine, ILogger log)
    {
        CultureInfo.CurrentCulture = CultureInfo.CurrentUICulture = CultureInfo.InvariantCulture;
        Heap.UseSeparateCounter();
        try
        {
            Run(setup, machine, log);
            LeakedBytes = Heap.UsedBytes;
            _stopped.SetResult(null);
        }
        catch (Exception exception)
        {
            // Report the exception through the tasks, because an unhandled exception would terminate the host process.
            _stopped.SetResult(exception);
            _opened.TrySetException(exception);
        }
    }

    private void Run(ServerSetup setup, EmbeddedMachine machine, ILogger log)
    {
        var (configuration, time) = (setup.Configuration, machine.Time);
        using var file = configuration.Logs.File.Length == 0 ? null : new ServerLogger(configuration.Logs, time) { Secondary = log };
        file?.Start(configuration.Snapshots.DirectoryPath);
        var server = _server = RedisServer.Create(setup, machine, file ?? log);
        try
        {
            var page = new MetricsPage(server.Metrics, time, () => file?.LostLines ?? 0);
            using var http = configuration.Http.Port == 0 ? null : new HttpMonitor(configuration, server.Metrics, page, time, file ?? log);
            server.Open();
            _opened.SetResult();
            Serve(server);
        }
        finally
        {
            _server = null;
            SpinWait.SpinUntil(() => machine.IsIdle);
            server.Release();
            SpinWait.SpinUntil(() => server.Context.Reclaimer.Pending == 0);
        }
    }

    private void Serve(RedisServer server)
    {
        while (!server.Context.IsStopped && !_killed.IsCancellationRequested)
        {
            if (Volatile.Read(ref _pause) is { } pause)
            {
                pause.Paused.SetResult();
                pause.Resumed.Task.Wait(CancellationToken.None);
            }
            else
            {
                server.RunOnce();
            }
        }

        server.Context.Services.Storage.Stop();
    }

    private sealed class Pause
    {
        public TaskCompletionSource Paused { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Resumed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

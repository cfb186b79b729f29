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

/// <summary>One run of a server on a thread of another program. Any thread may call it.</summary>
/// <remarks>It takes the place of Program.cs, without signals, the console and the export of telemetry, which are the program's.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and callers may use it after the run.")]
internal sealed class EmbeddedServer
{
    /// <summary>The stack of a main thread on Linux, so that scripts nest as deep as in a server's own process.</summary>
    private const int StackBytes = 8 << 20;

    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Exception?> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _killed = new();
    private volatile RedisServer? _server;
    private Pause? _pause;

    /// <summary>Starts the thread.</summary>
    /// <param name="setup">The settings, which serve one run.</param>
    /// <param name="testClock">The clock of the data, or null for the machine's.</param>
    /// <param name="log">Takes the log.</param>
    public EmbeddedServer(ServerSetup setup, TimeProvider? testClock, ILogger log)
    {
        var machine = new SharedMachine(testClock, _killed.Token);

        // UnsafeStart leaves the caller's context behind, such as its current span.
        new Thread(() => Live(setup, machine, log), StackBytes) { IsBackground = true, Name = "raftnode" }.UnsafeStart();
    }

    /// <summary>Completes when the server accepts connections, or fails with the reason why it cannot.</summary>
    public Task Opened => _opened.Task;

    /// <summary>Completes when the server has given everything back. The result is the failure that ended it, or null.</summary>
    public Task<Exception?> Ended => _ended.Task;

    /// <summary>The metrics, while the server runs.</summary>
    public MetricsCache? Metrics => _server?.Metrics;

    /// <summary>The native memory that was still counted at the end, in bytes. Anything but 0 is a defect.</summary>
    public long LeakedBytes { get; private set; }

    public bool IsPaused => Volatile.Read(ref _pause) is not null;

    /// <summary>Reads the settings of a run in the invariant culture, which the server has in its own process.</summary>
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

    /// <summary>Asks for an orderly end, as SIGTERM does. A server that cannot save its data refuses.</summary>
    public void Stop()
    {
        _server?.Stop();
        Resume();
    }

    /// <summary>Ends it after the current round, without a handover or a last snapshot.</summary>
    public Task KillAsync()
    {
        _ = _killed.CancelAsync();
        Resume();
        _server?.Context.Poller.Wake();
        return Ended;
    }

    /// <summary>Holds it after the current round. The kernel still takes connections and bytes for it.</summary>
    public Task PauseAsync()
    {
        var pause = LazyInitializer.EnsureInitialized(ref _pause, static () => new Pause());
        _server?.Context.Poller.Wake();
        return Task.WhenAny(pause.Begun.Task, pause.Over.Task, Ended);
    }

    public void Resume() => Interlocked.Exchange(ref _pause, null)?.Over.SetResult();

    private void Live(ServerSetup setup, SharedMachine machine, ILogger log)
    {
        CultureInfo.CurrentCulture = CultureInfo.CurrentUICulture = CultureInfo.InvariantCulture;
        Heap.CountApart();
        try
        {
            Run(setup, machine, log);
            LeakedBytes = Heap.UsedBytes;
            _ended.SetResult(null);
        }
        catch (Exception problem)
        {
            // An unhandled exception would end the program.
            _ended.SetResult(problem);
            _opened.TrySetException(problem);
        }
    }

    private void Run(ServerSetup setup, SharedMachine machine, ILogger log)
    {
        var (configuration, time) = (setup.Configuration, machine.Time);
        using var file = configuration.Logs.File.Length == 0 ? null : new ServerLogger(configuration.Logs, time) { Also = log };
        file?.Start(configuration.Snapshots.Folder);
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
        while (!server.Context.IsOver && !_killed.IsCancellationRequested)
        {
            if (Volatile.Read(ref _pause) is { } pause)
            {
                pause.Begun.SetResult();
                pause.Over.Task.Wait(CancellationToken.None);
            }
            else
            {
                server.Round();
            }
        }

        server.Context.Storage.Stop();
    }

    private sealed class Pause
    {
        public TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Over { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

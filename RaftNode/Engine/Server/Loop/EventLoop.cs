using RaftNode.Network;
using RaftNode.Server.Features;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Loop;

/// <summary>
/// Runs the single thread that serves all clients. Each iteration waits for socket events, executes the received requests in order, and
/// then sends each client's replies in one batch.
/// </summary>
/// <param name="server">The server context, which provides the clients and the clock.</param>
/// <param name="acceptor">Accepts new connections.</param>
/// <param name="timeouts">Handles expired timeouts.</param>
/// <param name="periodic">The actions to run on each tick, in order.</param>
/// <param name="metrics">The cache that receives metrics when they are requested.</param>
internal sealed class EventLoop(ServerContext server, Acceptor acceptor, Timeouts timeouts, Action[] periodic, MetricsCache metrics)
{
    /// <summary>The interval of the periodic tasks, which is also the maximum time that the loop sleeps.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private readonly StoreState _state = server.State;
    private readonly TimeProvider _time = server.Time;
    private readonly IRaftService _raft = server.Services.Raft;
    private readonly SocketWaiter _wait = new(server.Poller, server.Settings, server.Time);
    private readonly ReplySender _replySender = new(server);
    private readonly SocketService _sockets = new(server, acceptor);
    private readonly ActiveExpiration _expiry = new(server);
    private readonly SnapshotStepper _snapshots = new(server);
    private readonly LoopMonitor _monitor = new(server, metrics);
    private readonly (int Token, Readiness Readiness)[] _ready = new (int, Readiness)[256];
    private readonly RaftClock _clock = new();
    private long _tickedAt;
    private volatile bool _isStopping;

    /// <summary>
    /// Gets a value indicating whether the last iteration reached its work limit and left some clients to be served in the next one.
    /// </summary>
    public bool HasPendingWork => _replySender.HasMore;

    /// <summary>Runs the event loop until the server shuts down.</summary>
    public void Run()
    {
        while (!server.IsStopped)
        {
            RunOnce();
        }
    }

    /// <summary>Runs one iteration of the event loop: waits for events and handles them.</summary>
    public void RunOnce()
    {
        var count = _wait.Wait(_ready, MillisecondsToWait());
        _monitor.BeginIteration();
        _state.Now = _clock.Next(Now(), _state.MinNow);
        server.ReadTestClock();
        if (_isStopping)
        {
            _isStopping = false;
            if (!_raft.TryBeginShutdown())
            {
                ShutDown();
            }
        }

        for (var i = 0; i < count; i++)
        {
            _sockets.Serve(_ready[i].Token, _ready[i].Readiness);
        }

        var start = _time.GetTimestamp();
        var isTick = _time.GetElapsedTime(_tickedAt, start) >= Tick && !server.AreTicksPaused;
        if (isTick)
        {
            _tickedAt = start;
            RunPeriodicTasks();
        }

        timeouts.Process(_state.Now);

        // Serve the clients that are blocked on a key that expired outside of a command.
        server.Services.Dispatcher.ServeReady();
        _replySender.Send();
        if (_raft.CanShutDown && !server.IsStopped)
        {
            ShutDown();
        }

        _snapshots.Step();
        if (isTick || _expiry.HasMore)
        {
            _expiry.Step(start);
        }

        _monitor.EndIteration();
    }

    /// <summary>Requests a shutdown. The server keeps running if the data can't be saved. This method is thread-safe.</summary>
    public void Stop()
    {
        _isStopping = true;
        _wait.Wake();
    }

    /// <summary>Returns how long the loop can wait for socket events before other work is due, in milliseconds.</summary>
    public int MillisecondsToWait() =>
        HasPendingWork || _expiry.HasMore || _snapshots.HasMore || _raft.HasMore || server.Blocked.HasReady || server.Tracking.HasMore
            ? 0
            : (int)Math.Clamp(Math.Min(MillisecondsToTimeout, MillisecondsToRaft), 0, Tick.TotalMilliseconds);

    private void ShutDown()
    {
        if (!server.Services.Storage.TryShutDown())
        {
            server.Log.SignalRefused();
        }
    }

    private long Now() => server.DataTime.GetUtcNow().ToUnixTimeMilliseconds();

    private double MillisecondsToTimeout => timeouts.Next is { } next ? next - Now() : Tick.TotalMilliseconds;

    private double MillisecondsToRaft => _raft.NextDeadline is { } next ? Math.Ceiling(next.TotalMilliseconds) : Tick.TotalMilliseconds;

    private void RunPeriodicTasks()
    {
        foreach (var task in periodic)
        {
            task();
        }
    }
}

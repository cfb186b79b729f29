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
    private readonly IGroup _group = server.Services.Group;
    private readonly SocketWait _wait = new(server.Poller, server.Settings, server.Time);
    private readonly ReplySender _replySender = new(server);
    private readonly SocketService _sockets = new(server, acceptor);
    private readonly ExpiryWork _expiry = new(server);
    private readonly SnapshotWork _snapshots = new(server);
    private readonly LoopMonitor _monitor = new(server, metrics);
    private readonly (int Token, Readiness Readiness)[] _ready = new (int, Readiness)[256];
    private readonly GroupClock _clock = new();
    private long _tickedAt;
    private volatile bool _isStopping;

    /// <summary>
    /// Gets a value indicating whether the last iteration reached its work limit and left some clients to be served in the next one.
    /// </summary>
    public bool IsCutShort => _replySender.HasMore;

    /// <summary>Runs the event loop until the server shuts down.</summary>
    public void Run()
    {
        while (!server.IsOver)
        {
            Round();
        }
    }

    /// <summary>Runs one iteration of the event loop: waits for events and handles them.</summary>
    public void Round()
    {
        var count = _wait.Wait(_ready, MillisecondsToWait());
        _monitor.BeginRound();
        _state.Now = _clock.Next(Now(), _state.LeastNow);
        server.ReadTestClock();
        if (_isStopping)
        {
            _isStopping = false;
            if (!_group.TryBeginEnding())
            {
                End();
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
            DoByTheClock();
        }

        timeouts.End(_state.Now);

        // Serve the clients that are blocked on a key that expired outside of a command.
        server.Services.Dispatcher.ServeReady();
        _replySender.Send();
        if (_group.MayEnd && !server.IsOver)
        {
            End();
        }

        _snapshots.Step();
        if (isTick || _expiry.HasMore)
        {
            _expiry.Step(start);
        }

        _monitor.EndRound();
    }

    /// <summary>Requests a shutdown. The server keeps running if the data can't be saved. This method is thread-safe.</summary>
    public void Stop()
    {
        _isStopping = true;
        _wait.Wake();
    }

    /// <summary>Returns how long the loop can wait for socket events before other work is due, in milliseconds.</summary>
    public int MillisecondsToWait() =>
        IsCutShort || _expiry.HasMore || _snapshots.HasMore || _group.HasMore || server.Blocked.HasReady || server.Tracking.HasMore
            ? 0
            : (int)Math.Clamp(Math.Min(MillisecondsToTimeout, MillisecondsToGroup), 0, Tick.TotalMilliseconds);

    private void End()
    {
        if (!server.Services.Storage.TryEnd())
        {
            server.Log.SignalRefused();
        }
    }

    private long Now() => server.DataTime.GetUtcNow().ToUnixTimeMilliseconds();

    private double MillisecondsToTimeout => timeouts.Next is { } next ? next - Now() : Tick.TotalMilliseconds;

    private double MillisecondsToGroup => _group.NextDeadline is { } next ? Math.Ceiling(next.TotalMilliseconds) : Tick.TotalMilliseconds;

    private void DoByTheClock()
    {
        foreach (var duty in periodic)
        {
            duty();
        }
    }
}

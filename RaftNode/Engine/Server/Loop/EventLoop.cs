using RaftNode.Network;
using RaftNode.Server.Features;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Loop;

/// <summary>
/// The one thread that serves all clients: it waits for sockets, executes what they ask for in order, and at the end of each round sends
/// every client its replies in one go.
/// </summary>
/// <param name="server">Has the clients, and the clock.</param>
/// <param name="acceptor">Lets clients in.</param>
/// <param name="timeouts">Ends the waits whose time has come.</param>
/// <param name="periodic">The actions of each tick, in order.</param>
/// <param name="metrics">Collects the metrics on request.</param>
internal sealed class EventLoop(ServerContext server, Acceptor acceptor, Timeouts timeouts, Action[] periodic, MetricsCache metrics)
{
    /// <summary>The longest wait, so that periodic work runs on time.</summary>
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

    /// <summary>Whether the last round has left clients to be served that it could have gone on with for ever.</summary>
    public bool IsCutShort => _replySender.HasMore;

    /// <summary>Serves until the server is shut down.</summary>
    public void Run()
    {
        while (!server.IsOver)
        {
            Round();
        }
    }

    /// <summary>Waits for events and handles them.</summary>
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

        // Serves the clients blocked on a key that has expired outside any command.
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

    /// <summary>Asks it to end, which it does unless the data cannot be saved; any thread may call it.</summary>
    public void Stop()
    {
        _isStopping = true;
        _wait.Wake();
    }

    /// <summary>Returns the time for which there is nothing to do but what comes from outside.</summary>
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

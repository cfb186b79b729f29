using Microsoft.Extensions.Logging;
using RedisLib.Resp;
using RedisLib.Telemetry;

namespace RedisLib.Connections;

/// <summary>
/// Maintains the underlying link of a connection. A dedicated thread connects, reads until the link fails, and reconnects with backoff,
/// while the link's timer enforces command timeouts.
/// </summary>
internal sealed class LinkManager : IAsyncDisposable
{
    public const string ClosedByOwner = "the connection was closed by its owner";

    private readonly NodeConnection _owner;
    private readonly NodeConnectionOptions _options;
    private readonly NodeTelemetry _telemetry;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private NodeLink? _link;
    private Exception? _failure;
    private string? _lastBreakReason;
    private int _failures;
    private bool _wasConnected;
    private int _isTicking;
    private int _isClosing;

    public LinkManager(NodeConnection owner, NodeConnectionOptions options, NodeTelemetry telemetry, ILogger logger)
    {
        _owner = owner;
        _options = options with { PushHandler = options.PushHandler is { } handler ? message => HandlePush(handler, message) : null };
        _telemetry = telemetry;
        _logger = logger;
    }

    /// <summary>Gets the current link. While the connection is down, the link is either null or broken.</summary>
    public NodeLink? Link => Volatile.Read(ref _link);

    /// <summary>
    /// Gets the error from the last connection attempt, or null if that attempt succeeded or no attempt has completed yet.
    /// </summary>
    public Exception? Failure => Volatile.Read(ref _failure);

    /// <summary>Gets the reason for the most recent disconnection, or null if the connection has never been lost.</summary>
    public string? LastBreakReason => Volatile.Read(ref _lastBreakReason);

    public bool IsClosed => Volatile.Read(ref _isClosing) == 1;

    /// <summary>
    /// Gets a task that completes the next time the link connects, disconnects, or fails to connect. To avoid missing a change, read this
    /// property before checking the connection state.
    /// </summary>
    public Task NextChange => Volatile.Read(ref _changed).Task;

    public void Start() => StartThread(Run);

    public ValueTask DisposeAsync() => CloseAsync(ClosedByOwner);

    /// <summary>Closes the link permanently and waits for the connection thread to exit.</summary>
    /// <param name="reason">The reason to include in the exceptions of pending commands.</param>
    public async ValueTask CloseAsync(string reason)
    {
        if (Interlocked.Exchange(ref _isClosing, 1) == 0)
        {
            Link?.Break(reason);
            await _closing.CancelAsync().ConfigureAwait(false);
            await _stopped.Task.ConfigureAwait(false);
            _closing.Dispose();
        }

        await _stopped.Task.ConfigureAwait(false);
    }

    private void StartThread(Action body) =>
        new Thread(() => body()) { IsBackground = true, Name = $"redis {_options.Endpoint}" }.UnsafeStart();

    private void Run()
    {
        while (!IsClosed)
        {
            if (TryConnect() is { } link && !Serve(link))
            {
                return;
            }

            if (_failures > 0)
            {
                var delay = BackOff.GetDelay(_failures, Random.Shared.NextDouble());
                _ = _closing.Token.WaitHandle.WaitOne(delay < _options.MaxReconnectDelay ? delay : _options.MaxReconnectDelay);
            }
        }

        SignalChange();
        _stopped.SetResult();
    }

    private NodeLink? TryConnect()
    {
        NodeSocket? socket = null;
        try
        {
            var deadline = new Deadline(_options.TimeProvider, _options.ConnectTimeout);
            socket = NodeSocket.Connect(_options.ConnectTo ?? _options.Endpoint, deadline, _closing.Token);
            if (_options.Tls is { } tls)
            {
                socket.Encrypt(tls, _options.Endpoint.Host, deadline, _closing.Token);
            }

            var handshake = new Handshake(_options, socket, deadline, _closing.Token);
            handshake.Run();
            _telemetry.SetPeer(socket.Peer);
            return new NodeLink(_options, handshake, Tick);
        }
        catch (Exception exception)
        {
            // Catch all exceptions, because an unhandled exception on this thread would crash the process.
            socket?.Dispose();
            if (!IsClosed)
            {
                RecordFailure(exception);
            }

            return null;
        }
    }

    private void RecordFailure(Exception failure)
    {
        var reason = ConnectFailureMessage.Format(failure, _options);
        var isNewReason = _failure is null || ConnectFailureMessage.Format(_failure, _options) != reason;
        _failures++;
        var level = ConnectionsLog.GetLevel(_failures, isNewReason, ConnectFailureMessage.IsAuthFailure(failure));
        _logger.ConnectFailed(level, _options.TopologyName, _options.Endpoint, reason, _failures);
        Volatile.Write(ref _failure, failure);
        SignalChange();
    }

    /// <summary>Makes a new link available to callers and reads from it until it disconnects.</summary>
    /// <returns><see langword="false"/> if another thread took over reading.</returns>
    private bool Serve(NodeLink link)
    {
        Volatile.Write(ref _failure, null);
        Volatile.Write(ref _link, link);
        _logger.Connected(_options.TopologyName, _options.Endpoint, (int)link.Protocol);
        if (_wasConnected)
        {
            RedisTelemetry.Reconnects.Add(1, _telemetry.Tags);
        }

        _wasConnected = true;
        SignalChange();
        NotifyStateChanged(new NodeConnectionState(IsConnected: true, null));
        link.ProcessBufferedData();
        if (IsClosed)
        {
            link.Break(ClosedByOwner);
        }

        return ReadUntilBroken(link);
    }

    private bool ReadUntilBroken(NodeLink link)
    {
        if (!link.Read())
        {
            return false;
        }

        Volatile.Write(ref _lastBreakReason, link.BreakReason);
        Volatile.Write(ref _link, null);
        link.Dispose();

        // Count a short-lived link as a failure so that backoff applies to a server that closes every connection immediately.
        // A disconnect isn't logged as a warning, because topology changes and repeated connection failures are logged separately.
        _failures = link.Age < BackOff.MaxDelay ? _failures + 1 : 0;
        _logger.Disconnected(IsClosed ? LogLevel.Debug : LogLevel.Information, _options.TopologyName, _options.Endpoint, link.BreakReason!);
        SignalChange();
        NotifyStateChanged(new NodeConnectionState(IsConnected: false, link.BreakReason));
        return true;
    }

    /// <summary>
    /// Invokes the push message handler and logs any exception, so that a faulty handler can't break the connection or crash the process.
    /// </summary>
    private void HandlePush(Action<RespValue> handler, RespValue message)
    {
        try
        {
            handler(message);
        }
        catch (Exception exception)
        {
            _logger.HandlerFailed(_options.TopologyName, _options.Endpoint, exception);
        }
    }

    private void NotifyStateChanged(NodeConnectionState state)
    {
        try
        {
            _options.StateChanged?.Invoke(_owner, state);
        }
        catch (Exception exception)
        {
            _logger.HandlerFailed(_options.TopologyName, _options.Endpoint, exception);
        }
    }

    private void Tick(NodeLink link)
    {
        if (Interlocked.Exchange(ref _isTicking, 1) == 1)
        {
            return;
        }

        try
        {
            link.CheckTimeouts();
            if (link.TryTakeOverReading())
            {
                _logger.ReadingTakenOver(_options.TopologyName, _options.Endpoint);
                StartThread(() =>
                {
                    if (ReadUntilBroken(link))
                    {
                        Run();
                    }
                });
            }
        }
        finally
        {
            Volatile.Write(ref _isTicking, 0);
        }
    }

    /// <summary>Wakes all callers that are waiting for the connection state to change.</summary>
    private void SignalChange() =>
        Interlocked.Exchange(ref _changed, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
}

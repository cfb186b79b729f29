using System.Net.Sockets;
using RedisLib.Resp;
using RedisLib.Telemetry;

namespace RedisLib.Connections;

/// <summary>Represents one established TCP connection, from the end of the handshake until it disconnects.</summary>
/// <remarks>
/// Callers enqueue commands under a lock. If no write is in progress, the caller becomes the writer and also sends the commands of other
/// callers. A single thread reads replies.
/// </remarks>
internal sealed class NodeLink : IDisposable
{
    /// <summary>
    /// The size of the receive buffer, in bytes. It is large enough to read the replies to a full queue of small commands in a few calls.
    /// </summary>
    private const int ReceiveBytes = 64 * 1024;

    /// <summary>
    /// The maximum number of bytes that a calling thread sends before it hands the remaining work to the thread pool. Sending this much
    /// takes about a millisecond.
    /// </summary>
    private const int MaxBytesPerCaller = 1024 * 1024;

    private readonly NodeConnectionOptions _options;
    private readonly NodeSocket _socket;
    private readonly RespReader _reader;
    private readonly byte[] _received = GC.AllocateUninitializedArray<byte>(ReceiveBytes);
    private readonly ReadOnlyMemory<byte> _unread;
    private readonly PendingQueue _pending;
    private readonly SendBuffer _buffer = new();
    private readonly ReplyPublisher _publisher;
    private readonly LinkTimer _timer;
    private readonly Lock _lock = new();
    private List<SendBuffer.Segment> _sending = [];
    private int _sendIndex;
    private int _sendOffset;
    private TaskCompletionSource? _spaceAvailable;
    private bool _isSending;
    private volatile bool _isProcessing;
    private bool _hasReaderExited;
    private bool _hasSubscribed;
    private readonly bool _supportsTracing;
    private readonly long _connectedAt;
    private long _sentCount;
    private long _lastActivityAt;
    private long _lastTransferAt;
    private string? _breakReason;

    public NodeLink(NodeConnectionOptions options, Handshake handshake, Action<NodeLink> tick)
    {
        _options = options;
        _socket = handshake.Socket;
        _reader = handshake.Reader;
        _unread = handshake.Unread;
        _pending = new PendingQueue(options.MaxPendingCommands);
        _publisher = new ReplyPublisher(options.TimeProvider);
        _hasSubscribed = handshake.HasSubscribed;
        _supportsTracing = handshake.SupportsTracing;
        _connectedAt = options.TimeProvider.GetTimestamp();
        _lastActivityAt = _connectedAt;
        _lastTransferAt = _connectedAt;
        Protocol = handshake.Protocol;
        UnavailableCommands = handshake.UnavailableCommands;
        _timer = new LinkTimer(options.TimeProvider, () => tick(this));
        _timer.Sleep(options.HeartbeatInterval);
    }

    public enum SendOutcome
    {
        Sent,
        Full,
        Broken,
    }

    public RespVersion Protocol { get; }

    /// <summary>Gets the names of the optional setup commands that the server rejected.</summary>
    public IReadOnlyList<string> UnavailableCommands { get; }

    /// <summary>Gets the reason that the link was disconnected, or null if it is still connected.</summary>
    public string? BreakReason => Volatile.Read(ref _breakReason);

    public TimeSpan Age => _options.TimeProvider.GetElapsedTime(_connectedAt);

    public int PendingCount => _pending.Count;

    /// <summary>
    /// Gets the time since a large transfer last made progress, that is, since a partial reply arrived or a blocked send resumed. If
    /// neither has happened, this is the age of the link.
    /// </summary>
    public TimeSpan TimeSinceTransfer => _options.TimeProvider.GetElapsedTime(Volatile.Read(ref _lastTransferAt));

    /// <summary>
    /// Atomically enqueues the commands and starts sending them. Nothing is enqueued if the queue is full or the link is broken.
    /// </summary>
    public SendOutcome TrySend(PendingReply reply, ReadOnlySpan<RedisCommand> commands)
    {
        // The trace context is sent just before the last command, because in a transaction the last command (EXEC) does the work.
        var trace = _supportsTracing && reply.Span is { } span ? TraceCommand.Create(span) : null;
        bool shouldSend;
        lock (_lock)
        {
            if (_breakReason is not null)
            {
                return SendOutcome.Broken;
            }

            if (_pending.IsFull || _buffer.IsFull)
            {
                return SendOutcome.Full;
            }

            _hasSubscribed |= reply.Subscription is not null;
            reply.IsTraced = trace is not null;
            _pending.Add(reply);
            _timer.Wake();
            foreach (var command in commands[..^1])
            {
                _buffer.Add(command.Wire);
            }

            if (trace is not null)
            {
                _buffer.Add(trace.Wire);
            }

            _buffer.Add(commands[^1].Wire);

            shouldSend = !_isSending;
            _isSending = true;
        }

        if (shouldSend)
        {
            SendAll();
        }

        return SendOutcome.Sent;
    }

    /// <summary>Returns a task that completes when the send queue may have space again or the link disconnects.</summary>
    public Task WaitForSpaceAsync()
    {
        lock (_lock)
        {
            if (_breakReason is not null || !(_pending.IsFull || _buffer.IsFull))
            {
                return Task.CompletedTask;
            }

            _spaceAvailable ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _spaceAvailable.Task;
        }
    }

    /// <summary>Processes any data that arrived together with the last handshake reply, such as the first pub/sub messages.</summary>
    public void ProcessBufferedData()
    {
        try
        {
            ProcessReceived(_unread.Span);
        }
        catch (RespProtocolException exception)
        {
            Break(exception.Message, exception);
        }
    }

    /// <summary>Reads replies and completes the pending commands until the link disconnects.</summary>
    /// <returns><see langword="false"/> if another thread took over reading because a continuation blocked this thread.</returns>
    public bool Read()
    {
        try
        {
            while (BreakReason is null)
            {
                _isProcessing = false;
                var count = _socket.Receive(_received);
                _isProcessing = true;
                if (count == 0)
                {
                    Break("the server closed the connection");
                    return true;
                }

                Volatile.Write(ref _lastActivityAt, _options.TimeProvider.GetTimestamp());
                ProcessReceived(_received.AsSpan(0, count));
                if (!_reader.IsBetweenValues)
                {
                    Volatile.Write(ref _lastTransferAt, _lastActivityAt);
                }

                SignalSpace();
                if (!_publisher.PublishAll(canRunInline: _pending.IsEmpty))
                {
                    return false;
                }
            }
        }
        catch (Exception exception)
            when (exception is SocketException or IOException or RespProtocolException or ObjectDisposedException or OutOfMemoryException)
        {
            Break(exception.Message, exception);
        }

        // Deliver the complete replies that arrived before the failure.
        return _publisher.PublishAll(canRunInline: false);
    }

    /// <summary>
    /// Attempts to take over from a reader thread that is blocked in a continuation. If this method returns true, the caller must start a
    /// new reader.
    /// </summary>
    public bool TryTakeOverReading() => _publisher.TryTakeOver();

    /// <summary>
    /// Fails commands that have timed out, disconnects if the server is unresponsive, and sends a heartbeat if the link is idle.
    /// </summary>
    public void CheckTimeouts()
    {
        var clock = _options.TimeProvider;
        var now = clock.GetTimestamp();
        var idleTime = clock.GetElapsedTime(Volatile.Read(ref _lastActivityAt), now);
        var isTransferring = clock.GetElapsedTime(Volatile.Read(ref _lastTransferAt), now) < _options.CommandTimeout;
        var tail = _pending.Tail;
        var isOldest = true;
        for (var index = _pending.Head; index < tail; index++)
        {
            if (_pending[index] is not { } reply)
            {
                continue;
            }

            var waited = clock.GetElapsedTime(reply.StartedAt, now);
            if (waited >= _options.CommandTimeout)
            {
                if (isOldest && idleTime >= _options.CommandTimeout)
                {
                    Break($"the server sent nothing for {idleTime.TotalMilliseconds:F0} ms while a command was in flight (CommandTimeout)");
                    return;
                }

                // Replies arrive in order, so a large transfer delays every pending command. Apply the longer transfer timeout to all of
                // them.
                var limit = isTransferring && _options.TransferTimeout > _options.CommandTimeout
                    ? _options.TransferTimeout
                    : _options.CommandTimeout;
                if (waited >= limit)
                {
                    var setting = limit == _options.CommandTimeout ? nameof(_options.CommandTimeout) : nameof(_options.TransferTimeout);

                    // The link stays open, so the command may still run even if it hasn't been sent yet.
                    _ = reply.TryFail(
                        CreateException($"no reply within {limit.TotalMilliseconds:F0} ms ({setting})", mayHaveBeenApplied: true, null));
                }
            }

            isOldest = false;
        }

        if (tail == _pending.Head && idleTime >= _options.HeartbeatInterval)
        {
            _ = TrySend(new PendingReply(_options.Endpoint, now, 1, isBatch: false, throwsErrors: false), [Handshake.Ping]);
        }

        lock (_lock)
        {
            // Keep ticking while the reader processes a reply, because a continuation may block it.
            if (_pending.IsEmpty && !_isProcessing)
            {
                // The idle time is negative if data has just arrived, and subtracting it from TimeSpan.MaxValue would overflow.
                _timer.Sleep(_options.HeartbeatInterval - (idleTime > TimeSpan.Zero ? idleTime : TimeSpan.Zero));
            }
        }
    }

    /// <summary>Disconnects the link and fails all pending commands. Subsequent calls have no effect.</summary>
    public void Break(string reason, Exception? cause = null)
    {
        TaskCompletionSource? spaceAvailable;
        lock (_lock)
        {
            if (_breakReason is not null)
            {
                return;
            }

            Volatile.Write(ref _breakReason, reason);
            (spaceAvailable, _spaceAvailable) = (_spaceAvailable, null);
        }

        _socket.Shutdown();
        spaceAvailable?.SetResult();
        var sentCount = Volatile.Read(ref _sentCount);
        for (var index = _pending.Head; index < _pending.Tail; index++)
        {
            _ = _pending[index]?.TryFail(CreateException(reason, mayHaveBeenApplied: index < sentCount, cause));
        }
    }

    /// <summary>
    /// Releases the reader's use of the socket after <see cref="Read"/> returns. The socket is closed once the writer has also finished.
    /// </summary>
    public void Dispose()
    {
        bool isLast;
        lock (_lock)
        {
            _timer.Dispose();
            _hasReaderExited = true;
            isLast = !_isSending;
        }

        if (isLast)
        {
            _socket.Dispose();
        }
    }

    private RedisConnectionException CreateException(string reason, bool mayHaveBeenApplied, Exception? cause) =>
        new($"{_options.Endpoint}: {reason}", _options.Endpoint, mayHaveBeenApplied, cause);

    private void ProcessReceived(ReadOnlySpan<byte> bytes)
    {
        while (_reader.TryRead(ref bytes, out var value))
        {
            var oldest = _pending.Peek();
            if (PushMessages.IsMessage(value, Protocol, _hasSubscribed, oldest?.Subscription))
            {
                _options.PushHandler?.Invoke(value);
                continue;
            }

            if (oldest is null)
            {
                throw new RespProtocolException("Received a reply while no command was pending", 0);
            }

            if (oldest.Receive(value))
            {
                _pending.Remove();
                _publisher.Add(oldest);
            }
        }
    }

    private void SignalSpace()
    {
        if (Volatile.Read(ref _spaceAvailable) is null)
        {
            return;
        }

        TaskCompletionSource? spaceAvailable = null;
        lock (_lock)
        {
            if (!_pending.IsFull && !_buffer.IsFull)
            {
                (spaceAvailable, _spaceAvailable) = (_spaceAvailable, null);
            }
        }

        spaceAvailable?.SetResult();
    }

    /// <summary>Sends buffered data until the buffer is empty.</summary>
    /// <remarks>
    /// To avoid blocking the caller, sending moves to a dedicated thread when the socket's send buffer is full, and to the thread pool
    /// after <see cref="MaxBytesPerCaller"/> bytes.
    /// </remarks>
    private void SendAll(bool mayWait = false)
    {
        var hasWaited = false;
        var sent = 0L;
        while (_sendIndex < _sending.Count || TryTakeSegments())
        {
            var segment = _sending[_sendIndex];
            if (!TrySendSome(segment.Bytes.AsSpan(_sendOffset, segment.Count - _sendOffset), out var count))
            {
                StopSending();
                return;
            }

            if (count == 0 && !mayWait)
            {
                new Thread(() => SendAll(mayWait: true)) { IsBackground = true, Name = $"redis {_options.Endpoint} writer" }.UnsafeStart();
                return;
            }

            if (count == 0)
            {
                _socket.WaitUntilWritable();
                hasWaited = true;
            }
            else if (hasWaited)
            {
                RecordSendProgress();
                hasWaited = false;
            }

            sent += count;
            _sendOffset += count;
            if (_sendOffset == segment.Count)
            {
                _sendIndex++;
                _sendOffset = 0;
            }

            if (sent >= MaxBytesPerCaller && !mayWait)
            {
                _ = ThreadPool.UnsafeQueueUserWorkItem(static link => link.SendAll(), this, preferLocal: false);
                return;
            }
        }
    }

    /// <summary>
    /// Records that a full socket send buffer has drained, which proves that the server is alive. A successful send alone doesn't prove
    /// this, because the kernel buffers data even when the server is down.
    /// </summary>
    private void RecordSendProgress()
    {
        var now = _options.TimeProvider.GetTimestamp();
        Volatile.Write(ref _lastActivityAt, now);
        Volatile.Write(ref _lastTransferAt, now);
    }

    private bool TryTakeSegments()
    {
        lock (_lock)
        {
            if (_buffer.IsEmpty)
            {
                StopSending();
                return false;
            }

            _sending = _buffer.Exchange(_sending);
            _sendIndex = 0;
            Volatile.Write(ref _sentCount, _pending.Tail);
        }

        SignalSpace();
        return true;
    }

    private void StopSending()
    {
        bool isLast;
        lock (_lock)
        {
            _isSending = false;
            isLast = _hasReaderExited;
        }

        if (isLast)
        {
            _socket.Dispose();
        }
    }

    private bool TrySendSome(ReadOnlySpan<byte> bytes, out int count)
    {
        count = 0;
        try
        {
            if (BreakReason is null)
            {
                count = _socket.SendSome(bytes);
                return true;
            }
        }
        catch (Exception exception) when (exception is SocketException or IOException or ObjectDisposedException)
        {
            Break(exception.Message, exception);
        }

        return false;
    }
}

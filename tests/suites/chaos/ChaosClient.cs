using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using RedisLib.Resp;
using Simulation.Checkers;
using Simulation.Clients;
using TestServers;

namespace Chaos;

/// <summary>A client that sends one operation at a time, follows redirects, and switches to another server after a timeout.</summary>
internal sealed class ChaosClient(RaftGroupServers group, SharedHistory history, int number, Random random) : IDisposable
{
    /// <summary>The time to wait for a server before switching to another one.</summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The rate limit for operations, which keeps the history small enough for the linearizability checker.</summary>
    private static readonly TimeSpan OperationInterval = TimeSpan.FromMilliseconds(10);

    private TcpClient? _socket;
    private RespReader _reader = new();
    private byte[] _buffer = new byte[64 * 1024];
    private int _count;
    private int? _port;
    private int _attempts;
    private int _timeouts;
    private long _lastReplyAt = Stopwatch.GetTimestamp();

    /// <summary>Gets the longest interval during which the client received no reply.</summary>
    public TimeSpan LongestGap { get; private set; }

    /// <summary>Gets the number of operations attempted so far, including those for which the client couldn't connect.</summary>
    public int Attempts => Volatile.Read(ref _attempts);

    /// <summary>Gets the number of times that a server didn't respond in time.</summary>
    public int Timeouts => Volatile.Read(ref _timeouts);

    public async Task RunAsync(CancellationToken stopToken)
    {
        string? watched = null;
        using var rateLimit = new PeriodicTimer(OperationInterval);
        while (!stopToken.IsCancellationRequested && await rateLimit.WaitForNextTickAsync(CancellationToken.None))
        {
            Interlocked.Increment(ref _attempts);

            // Connect before recording the operation, so that a connection failure doesn't count as an unknown outcome.
            if (!await TryConnectAsync())
            {
                continue;
            }

            var operation = history.Begin(number, watched);
            await TryExecuteAsync(operation);
            watched = operation is { Watches: true, Result: { } read } && read.StartsWith('$') ? read[1..] : null;
        }

        Dispose();
    }

    /// <summary>Retries a read until it succeeds.</summary>
    /// <exception cref="ViolationException">The read didn't succeed in time (invariant I7).</exception>
    public async Task ReadWithRetryAsync(Operation operation, TimeSpan within)
    {
        var start = Stopwatch.GetTimestamp();
        while (operation.Result is null)
        {
            ViolationException.Require(
                Stopwatch.GetElapsedTime(start) < within,
                "I7",
                $"{operation} got no reply within {within.TotalSeconds} s of recovery");
            if (!await TryConnectAsync())
            {
                continue;
            }

            var attempt = operation with { HasFailed = false };
            history.Begin(attempt);
            if (await TryExecuteAsync(attempt))
            {
                return;
            }
        }
    }

    public void Dispose() => _socket?.Dispose();

    private async Task<bool> TryExecuteAsync(Operation operation)
    {
        try
        {
            using var timeout = new CancellationTokenSource(ReplyTimeout);
            await _socket!.GetStream().WriteAsync(operation.ToBytes(), timeout.Token);
            RespValue reply = default;
            string? error = null;
            for (var i = 0; i < operation.Replies; i++)
            {
                reply = await ReceiveAsync(timeout.Token);
                error ??= reply.IsError ? reply.AsString() : null;
            }

            RecordReply();
            if (error is null && reply.IsNull && (operation.Expected is not null || operation.IsTransaction))
            {
                // The server aborted the transaction because a watched key may have changed.
                history.Fail(operation);
                return false;
            }

            if (error is null)
            {
                history.Succeed(operation, Operation.FormatReply(reply));
                return true;
            }

            HandleError(error, operation);
        }
        catch (Exception exception)
            when (exception is IOException or SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The operation may or may not have been applied.
            DisconnectAfter(exception);
        }

        return false;
    }

    private void HandleError(string error, Operation operation)
    {
        if (ErrorChecker.IsUnknown(error))
        {
            Disconnect();
            return;
        }

        ErrorChecker.Check(error, operation);
        history.Fail(operation);
        Disconnect();
        if (error.Split(' ') is ["MOVED", _, var address])
        {
            _port = int.Parse(address.AsSpan(address.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);
        }
    }

    private async Task<bool> TryConnectAsync()
    {
        if (_socket is { Connected: true })
        {
            return true;
        }

        Disconnect();
        var servers = group.Servers;
        var port = _port ?? servers[random.Next(servers.Count)].Endpoint.Port;
        _port = null;
        try
        {
            using var timeout = new CancellationTokenSource(ReplyTimeout);
            _socket = new TcpClient { NoDelay = true };
            await _socket.ConnectAsync("127.0.0.1", port, timeout.Token);
            _reader = new RespReader();
            _count = 0;
            return true;
        }
        catch (Exception exception) when (exception is SocketException or OperationCanceledException)
        {
            DisconnectAfter(exception);
            return false;
        }
    }

    private void DisconnectAfter(Exception exception)
    {
        if (exception is OperationCanceledException)
        {
            Interlocked.Increment(ref _timeouts);
        }

        Disconnect();
    }

    private void Disconnect()
    {
        _socket?.Dispose();
        _socket = null;
    }

    private void RecordReply()
    {
        var gap = Stopwatch.GetElapsedTime(_lastReplyAt);
        LongestGap = gap > LongestGap ? gap : LongestGap;
        _lastReplyAt = Stopwatch.GetTimestamp();
    }

    private async Task<RespValue> ReceiveAsync(CancellationToken timeout)
    {
        while (true)
        {
            if (TryParseReply(out var value))
            {
                return value;
            }

            if (_count == _buffer.Length)
            {
                Array.Resize(ref _buffer, 2 * _count);
            }

            var received = await _socket!.GetStream().ReadAsync(_buffer.AsMemory(_count), timeout);
            _count += received > 0 ? received : throw new IOException("the server has closed the connection");
        }
    }

    private bool TryParseReply(out RespValue value)
    {
        ReadOnlySpan<byte> unread = _buffer.AsSpan(0, _count);
        var isComplete = _reader.TryRead(ref unread, out value);
        unread.CopyTo(_buffer);
        _count = unread.Length;
        return isComplete;
    }
}

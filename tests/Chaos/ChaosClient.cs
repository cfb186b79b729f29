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
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private TcpClient? _socket;
    private RespReader _reader = new();
    private byte[] _buffer = new byte[64 * 1024];
    private int _count;
    private int? _port;
    private long _answeredAt = Stopwatch.GetTimestamp();

    /// <summary>Gets the longest interval during which the client received no reply.</summary>
    public TimeSpan LongestGap { get; private set; }

    public async Task RunAsync(CancellationToken ending)
    {
        string? watched = null;
        while (!ending.IsCancellationRequested)
        {
            // Connect before recording the operation, so that a connection failure doesn't count as an unknown outcome.
            if (!await TryConnectAsync())
            {
                await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, CancellationToken.None);
                continue;
            }

            var operation = history.Begin(number, watched);
            await TryAskAsync(operation);
            watched = operation is { Watches: true, Result: { } read } && read.StartsWith('$') ? read[1..] : null;
            await Task.Delay(TimeSpan.FromMilliseconds(random.Next(1, 15)), TimeProvider.System, CancellationToken.None);
        }

        Dispose();
    }

    /// <summary>Retries a read until it succeeds.</summary>
    /// <exception cref="ViolationException">The read didn't succeed in time (invariant I7).</exception>
    public async Task ReadAtLastAsync(Operation operation, TimeSpan within)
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
            if (await TryAskAsync(attempt))
            {
                return;
            }
        }
    }

    public void Dispose() => _socket?.Dispose();

    private async Task<bool> TryAskAsync(Operation operation)
    {
        try
        {
            using var patience = new CancellationTokenSource(Patience);
            await _socket!.GetStream().WriteAsync(operation.ToBytes(), patience.Token);
            RespValue reply = default;
            string? error = null;
            for (var i = 0; i < operation.Replies; i++)
            {
                reply = await ReceiveAsync(patience.Token);
                error ??= reply.IsError ? reply.AsString() : null;
            }

            Answered();
            if (error is null && reply.IsNull && (operation.Expected is not null || operation.IsTransaction))
            {
                // The server aborted the transaction because a watched key may have changed.
                history.Fail(operation);
                return false;
            }

            if (error is null)
            {
                history.Succeed(operation, Operation.TextOf(reply));
                return true;
            }

            Take(error, operation);
        }
        catch (Exception problem) when (problem is IOException or SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // The operation may or may not have been applied.
            Leave();
        }

        return false;
    }

    private void Take(string error, Operation operation)
    {
        if (HonestErrors.IsUnknown(error))
        {
            Leave();
            return;
        }

        HonestErrors.Judge(error, operation);
        history.Fail(operation);
        Leave();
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

        Leave();
        var servers = group.Servers;
        var port = _port ?? servers[random.Next(servers.Count)].Endpoint.Port;
        _port = null;
        try
        {
            using var patience = new CancellationTokenSource(Patience);
            _socket = new TcpClient { NoDelay = true };
            await _socket.ConnectAsync("127.0.0.1", port, patience.Token);
            _reader = new RespReader();
            _count = 0;
            return true;
        }
        catch (Exception problem) when (problem is SocketException or OperationCanceledException)
        {
            Leave();
            return false;
        }
    }

    private void Leave()
    {
        _socket?.Dispose();
        _socket = null;
    }

    private void Answered()
    {
        var gap = Stopwatch.GetElapsedTime(_answeredAt);
        LongestGap = gap > LongestGap ? gap : LongestGap;
        _answeredAt = Stopwatch.GetTimestamp();
    }

    private async Task<RespValue> ReceiveAsync(CancellationToken patience)
    {
        while (true)
        {
            if (TryTake(out var value))
            {
                return value;
            }

            if (_count == _buffer.Length)
            {
                Array.Resize(ref _buffer, 2 * _count);
            }

            var received = await _socket!.GetStream().ReadAsync(_buffer.AsMemory(_count), patience);
            _count += received > 0 ? received : throw new IOException("the server has closed the connection");
        }
    }

    private bool TryTake(out RespValue value)
    {
        ReadOnlySpan<byte> unread = _buffer.AsSpan(0, _count);
        var isWhole = _reader.TryRead(ref unread, out value);
        unread.CopyTo(_buffer);
        _count = unread.Length;
        return isWhole;
    }
}

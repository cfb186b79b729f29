using NodeAgent.Host.Common;
using NodeAgent.Host.Network;
using RedisLib;
using RedisLib.Resp;

namespace NodeAgent.Host.Server;

/// <summary>Sends pipelines to a server on one connection, and matches the replies in order. It's used on one thread.</summary>
internal sealed class ServerConnection : IDisposable
{
    /// <summary>The maximum number of pipelines without a reply. A server that hangs for minutes can reach it.</summary>
    private const int MaxPending = 512;

    private const int ReceiveBytes = 16 * 1024;

    private readonly Queue<Pipeline> _pending = new();
    private readonly CancellationTokenSource _closed = new();
    private readonly CommandNames _names;
    private Stream? _stream;
    private Task _lastWrite;
    private int _unanswered;
    private RespValue? _rejection;

    /// <summary>Starts to connect. Pipelines can be sent at once.</summary>
    /// <param name="connect">Opens the connection.</param>
    /// <param name="authenticate">The <c>AUTH</c> command, or null if none is needed.</param>
    /// <param name="names">The names of the server's commands.</param>
    public ServerConnection(Func<CancellationToken, Task<Stream>> connect, RedisCommand? authenticate, CommandNames names)
    {
        _names = names;
        _lastWrite = Opening = OpenAsync(connect, authenticate);
    }

    /// <summary>Gets a task that completes when the attempt to connect and authenticate has succeeded or failed.</summary>
    public Task Opening { get; }

    public bool IsClosed { get; private set; }

    /// <summary>Returns the replies, or null if they don't arrive in time. If authentication failed, each reply is that error.</summary>
    public async Task<IReadOnlyList<RespValue>?> SendAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout)
    {
        if (commands.Count == 0)
        {
            return [];
        }

        var deadline = new Deadline(timeout);
        var pipeline = new Pipeline(commands.Count);
        if (_unanswered < MaxPending)
        {
            _unanswered++;
            _lastWrite = WriteAsync(_lastWrite, _names.Encode(commands), pipeline);
        }

        return await deadline.GetAsync(pipeline.Result.Task);
    }

    public void Dispose()
    {
        if (IsClosed)
        {
            return;
        }

        IsClosed = true;
        _closed.Cancel();
        _closed.Dispose();
        _stream?.Dispose();
        while (_pending.TryDequeue(out var pipeline))
        {
            pipeline.Result.SetResult(null);
        }
    }

    private async Task OpenAsync(Func<CancellationToken, Task<Stream>> connect, RedisCommand? authenticate)
    {
        try
        {
            _stream = await connect(_closed.Token);
        }
        catch (Exception exception) when (Tcp.IsFailure(exception))
        {
            Dispose();
            return;
        }

        EventLoop.Detach(ReadAsync(_stream));
        if (authenticate is not null)
        {
            var pipeline = new Pipeline(1);
            _unanswered++;
            await WriteAsync(Task.CompletedTask, _names.Encode([authenticate]), pipeline);
            if (await pipeline.Result.Task is [{ IsError: true } error])
            {
                _rejection = error;
                Dispose();
            }
        }
    }

    private async Task WriteAsync(Task previous, byte[] bytes, Pipeline pipeline)
    {
        await previous;
        if (IsClosed)
        {
            pipeline.Result.SetResult(_rejection is { } error ? [.. Enumerable.Repeat(error, pipeline.Count)] : null);
            return;
        }

        _pending.Enqueue(pipeline);
        try
        {
            await _stream!.WriteAsync(bytes, CancellationToken.None);
        }
        catch (Exception exception) when (Tcp.IsFailure(exception))
        {
            Dispose();
        }
    }

    private async Task ReadAsync(Stream stream)
    {
        var reader = new RespReader();
        var buffer = new byte[ReceiveBytes];
        try
        {
            while (!IsClosed && await stream.ReadAsync(buffer, CancellationToken.None) is > 0 and var count)
            {
                Receive(reader, buffer.AsSpan(0, count));
            }
        }
        catch (Exception exception) when (Tcp.IsFailure(exception) || exception is RespProtocolException)
        {
            // The pending pipelines fail below.
        }

        await stream.DisposeAsync();
        Dispose();
    }

    private void Receive(RespReader reader, ReadOnlySpan<byte> unread)
    {
        while (reader.TryRead(ref unread, out var reply))
        {
            var pipeline = _pending.TryPeek(out var oldest) ? oldest : throw new IOException("The server sent an unexpected reply.");
            pipeline.Replies.Add(reply);
            if (pipeline.Replies.Count == pipeline.Count)
            {
                _unanswered--;
                _pending.Dequeue().Result.SetResult(pipeline.Replies);
            }
        }
    }

    private sealed class Pipeline(int count)
    {
        public int Count => count;

        public List<RespValue> Replies { get; } = new(count);

        public TaskCompletionSource<IReadOnlyList<RespValue>?> Result { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

using System.Buffers;
using System.Net.Sockets;

namespace RedisTopologies.Hosting.Network.Relay;

/// <summary>Carries one direction of a relayed connection and applies a <see cref="LinkRule"/> to it.</summary>
/// <remarks>
/// While the rule is open, <see cref="ReadAsync"/> writes to the destination itself. Otherwise it queues the bytes, and
/// <see cref="WriteAsync"/> delivers them when the rule allows.
/// </remarks>
internal sealed class RelayPipe(TimeProvider time)
{
    /// <summary>The queue size, in bytes, at which the pipe stops reading. TCP's flow control then blocks the sender.</summary>
    public const int MaxQueuedBytes = 1024 * 1024;

    /// <summary>The size of the read buffer, in bytes. Idle connections don't hold a buffer.</summary>
    private const int BufferBytes = 64 * 1024;

    /// <summary>The memory that a queued chunk uses in addition to its data, in bytes.</summary>
    private const int ChunkOverheadBytes = 64;

    private readonly Lock _gate = new();
    private readonly Queue<Chunk> _queue = [];
    private readonly List<Func<Span<byte>, bool>> _taps = [];
    private volatile LinkRule _rule = LinkRule.Open;
    private volatile Stream? _destination;
    private volatile int _queuedBytes;
    private TaskCompletionSource? _changed;
    private Ending _ending;
    private bool _isStopped;
    private bool _isQueueLost;

    private enum Ending
    {
        None,
        Closed,
        Reset,
    }

    /// <summary>Gets or sets the rule. A new rule also applies to the bytes that are already queued.</summary>
    public LinkRule Rule
    {
        get => _rule;
        set => Change(() => _rule = _isStopped ? LinkRule.Held : value);
    }

    public int QueuedBytes => _queuedBytes;

    private TimeSpan Now => time.GetElapsedTime(0);

    /// <summary>Adds a callback that can read or change each chunk, after the earlier taps. Call it before forwarding begins.</summary>
    /// <param name="tap">The callback. It returns false to reset the connection.</param>
    public void AddTap(Func<Span<byte>, bool> tap) => _taps.Add(tap);

    /// <summary>Reads from the sender until it closes or resets the connection.</summary>
    public async Task ReadAsync(Stream source, CancellationToken cancellationToken)
    {
        var ending = Ending.Reset;
        try
        {
            while (true)
            {
                // A zero-byte read waits for data without holding a buffer.
                _ = await source.ReadAsync(Memory<byte>.Empty, cancellationToken).ConfigureAwait(false);
                var buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
                try
                {
                    var bytes = buffer.AsMemory(0, await source.ReadAsync(buffer, cancellationToken).ConfigureAwait(false));
                    if (bytes.IsEmpty || !RunTaps(bytes.Span))
                    {
                        ending = bytes.IsEmpty ? Ending.Closed : Ending.Reset;
                        return;
                    }

                    await ForwardAsync(bytes, cancellationToken).ConfigureAwait(false);
                }
                finally
                {
                    ArrayPool<byte>.Shared.Return(buffer);
                }
            }
        }
        catch (Exception failure) when (RelayConnection.IsDisconnect(failure))
        {
            // WriteAsync passes the reset on to the receiver.
        }
        finally
        {
            // The rule at this moment decides whether the queued bytes are lost, so that a later heal can't bring them back.
            Change(() => (_ending, _isQueueLost) = (ending, ending == Ending.Reset ? !_rule.IsOpen : _rule.DiscardsOnClose));
        }
    }

    /// <summary>Delivers the queued bytes until the sender has closed the connection.</summary>
    /// <exception cref="SocketException">The sender reset the connection.</exception>
    public async Task WriteAsync(Stream destination, CancellationToken cancellationToken)
    {
        _destination = destination;
        while (true)
        {
            await WaitUntilAsync(() => !_rule.IsHeld && (_queue.Count > 0 || _ending != Ending.None), cancellationToken)
                .ConfigureAwait(false);
            var (rule, next, ending) = Peek();
            if (rule.IsHeld)
            {
                continue;
            }

            if (next is null)
            {
                if (ending == Ending.Reset)
                {
                    throw new SocketException((int)SocketError.ConnectionReset);
                }

                return;
            }

            if (await DelayUntilAsync(next.Arrival + rule.Delay, rule, ending, cancellationToken).ConfigureAwait(false))
            {
                await SendAsync(next, rule, ending, destination, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Stops forwarding permanently, whichever rule is set later.</summary>
    public void Stop() => Change(() => (_isStopped, _rule) = (true, LinkRule.Held));

    /// <summary>Waits until the rule no longer holds bytes back.</summary>
    public Task WaitUntilReleasedAsync(CancellationToken cancellationToken) => WaitUntilAsync(() => !_rule.IsHeld, cancellationToken);

    /// <summary>Waits until the queue is full, after which the pipe stops reading.</summary>
    public Task WaitUntilFullAsync(CancellationToken cancellationToken) =>
        WaitUntilAsync(() => _queuedBytes >= MaxQueuedBytes, cancellationToken);

    private bool RunTaps(Span<byte> chunk)
    {
        foreach (var tap in _taps)
        {
            if (!tap(chunk))
            {
                return false;
            }
        }

        return true;
    }

    private (LinkRule Rule, Chunk? Next, Ending Ending) Peek()
    {
        lock (_gate)
        {
            return (_rule, !_isQueueLost && _queue.TryPeek(out var next) ? next : null, _ending);
        }
    }

    private ValueTask ForwardAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        _queuedBytes == 0 && _rule.IsOpen && _destination is { } destination
            ? destination.WriteAsync(bytes, cancellationToken)
            : EnqueueAsync(bytes.ToArray(), cancellationToken);

    private async ValueTask EnqueueAsync(byte[] bytes, CancellationToken cancellationToken)
    {
        Change(() =>
        {
            _queue.Enqueue(new Chunk(bytes, Now));
            _queuedBytes += bytes.Length + ChunkOverheadBytes;
        });
        await WaitUntilAsync(() => _queuedBytes < MaxQueuedBytes, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends the chunk at the head of the queue, or as much of it as the bandwidth limit allows at once.</summary>
    private async Task SendAsync(Chunk chunk, LinkRule rule, Ending ending, Stream destination, CancellationToken cancellationToken)
    {
        var count = Math.Min(chunk.Unsent.Length, rule.Throttle?.SliceBytes ?? int.MaxValue);
        if (rule.Throttle is { } throttle
            && !await DelayUntilAsync(throttle.Reserve(count, Now), rule, ending, cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        await destination.WriteAsync(chunk.Unsent[..count], cancellationToken).ConfigureAwait(false);
        chunk.Unsent = chunk.Unsent[count..];
        if (chunk.Unsent.IsEmpty)
        {
            Change(() => _queuedBytes -= _queue.Dequeue().Size + ChunkOverheadBytes);
        }
    }

    /// <summary>Waits until a point in time. Returns false if the rule changes or the sender disconnects first.</summary>
    private async Task<bool> DelayUntilAsync(TimeSpan due, LinkRule rule, Ending ending, CancellationToken cancellationToken)
    {
        bool HasChanged() => _rule != rule || _ending != ending;
        if (due - Now is var remaining && remaining > TimeSpan.Zero)
        {
            using var timeout = new CancellationTokenSource(remaining, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            await WaitUntilAsync(HasChanged, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }

        return !HasChanged();
    }

    private void Change(Action change)
    {
        lock (_gate)
        {
            change();
            _changed?.SetResult();
            _changed = null;
        }
    }

    private async Task WaitUntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                if (condition())
                {
                    return;
                }

                changed = (_changed ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }

            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private sealed class Chunk(byte[] bytes, TimeSpan arrival)
    {
        public int Size { get; } = bytes.Length;

        public TimeSpan Arrival => arrival;

        public ReadOnlyMemory<byte> Unsent { get; set; } = bytes;
    }
}

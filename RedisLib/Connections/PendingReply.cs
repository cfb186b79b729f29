using System.Diagnostics;
using System.Threading.Tasks.Sources;
using RedisLib.Resp;

namespace RedisLib.Connections;

/// <summary>
/// Represents a command or batch that is waiting for its reply. It completes once, on the first of a reply, cancellation, timeout, or
/// disconnect.
/// </summary>
/// <remarks>
/// Replies are matched to commands by order, so a canceled or timed-out command stays in the queue until its reply arrives.
/// </remarks>
internal sealed class PendingReply : IValueTaskSource<RespValue>, IThreadPoolWorkItem
{
    private readonly RedisEndpoint _endpoint;
    private readonly bool _throwsErrors;
    private readonly RespValue[]? _replies;
    private ManualResetValueTaskSourceCore<RespValue> _core;
    private CancellationTokenRegistration _cancellation;
    private RespValue _reply;
    private int _received;
    private int _completed;

    /// <summary>Initializes a pending reply for a new call.</summary>
    /// <param name="endpoint">The node's endpoint, for error messages.</param>
    /// <param name="startedAt">The timestamp at which the call started, from the connection's time provider.</param>
    /// <param name="expectedReplies">The number of replies to wait for. Multiple replies are returned as an array.</param>
    /// <param name="isBatch">Whether to return an array even for a single reply.</param>
    /// <param name="throwsErrors">Whether to throw an error reply as an exception instead of returning it.</param>
    /// <param name="subscription">The expected pub/sub confirmation type, such as <c>subscribe</c>, or null.</param>
    public PendingReply(
        RedisEndpoint endpoint, long startedAt, int expectedReplies, bool isBatch, bool throwsErrors, string? subscription = null)
    {
        _endpoint = endpoint;
        _throwsErrors = throwsErrors;
        _replies = isBatch || expectedReplies > 1 ? new RespValue[expectedReplies] : null;
        StartedAt = startedAt;
        Subscription = subscription;
    }

    public long StartedAt { get; }

    public string? Subscription { get; }

    /// <summary>
    /// Gets or sets the recorded trace span for this call. Its context is propagated to servers that support distributed tracing.
    /// </summary>
    public Activity? Span { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether a trace context command was sent before the last command, in which case one extra reply is
    /// expected.
    /// </summary>
    public bool IsTraced { get; set; }

    public bool IsCompleted => Volatile.Read(ref _completed) != 0;

    public ValueTask<RespValue> Task => new(this, _core.Version);

    /// <summary>
    /// Registers a callback that cancels this call when the token is canceled. Call this method before sending the command, so that the
    /// registration exists before the reply arrives.
    /// </summary>
    public void RegisterCancellation(CancellationToken cancellationToken)
    {
        if (cancellationToken.CanBeCanceled)
        {
            _cancellation = cancellationToken.UnsafeRegister(
                static (state, token) => ((PendingReply)state!).TryFail(new OperationCanceledException(token)), this);
        }
    }

    /// <summary>Removes the cancellation registration when the call has completed or won't be sent.</summary>
    public void UnregisterCancellation() => _ = _cancellation.Unregister();

    /// <summary>Stores a reply from the server.</summary>
    /// <returns><see langword="true"/> if all expected replies have been received.</returns>
    public bool Receive(RespValue reply)
    {
        if (IsTraced && _received == (_replies?.Length ?? 1) - 1)
        {
            // Discard the reply to the trace context command.
            IsTraced = false;
            return false;
        }

        if (_replies is null)
        {
            _reply = reply;
            return true;
        }

        _replies[_received++] = reply;
        if (_received < _replies.Length && !IsSubscriptionError(reply))
        {
            return false;
        }

        _reply = RespValue.Aggregate(RespType.Array, _replies);
        return true;
    }

    /// <summary>
    /// Atomically marks the call as completed. Returns false if it has already completed, for example because it timed out or was canceled.
    /// </summary>
    public bool TryMarkCompleted() => Interlocked.Exchange(ref _completed, 1) == 0;

    /// <summary>Completes the caller's task with the reply. The continuation runs synchronously on the current thread.</summary>
    public void Publish() => _core.SetResult(_reply);

    void IThreadPoolWorkItem.Execute() => Publish();

    /// <summary>Fails the call with an exception, unless it has already completed. The continuation runs on the thread pool.</summary>
    public bool TryFail(Exception exception)
    {
        if (!TryMarkCompleted())
        {
            return false;
        }

        _core.RunContinuationsAsynchronously = true;
        _core.SetException(exception);
        return true;
    }

    public RespValue GetResult(short token)
    {
        UnregisterCancellation();
        var reply = _core.GetResult(token);
        return _throwsErrors && reply.IsError ? throw new RedisServerException(reply.ErrorCode, reply.AsString(), _endpoint) : reply;
    }

    public ValueTaskSourceStatus GetStatus(short token) => _core.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    /// <summary>
    /// Returns whether the reply rejects a subscription command. The server sends a single error in that case, instead of one reply per
    /// channel.
    /// </summary>
    private bool IsSubscriptionError(RespValue reply) => Subscription is not null && reply.IsError;
}

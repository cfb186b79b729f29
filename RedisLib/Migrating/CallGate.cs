using RedisLib.Connections;
using RedisLib.Routing;

namespace RedisLib.Migrating;

/// <summary>
/// Forwards calls to a connection that can be replaced. While the gate is closed, calls are queued until it opens or they time out.
/// </summary>
/// <remarks>
/// Queued calls start in their original order, which preserves the order of writes to a key. The gate is initially closed, and it can also
/// be opened for reads only.
/// </remarks>
internal sealed class CallGate(TopologyConnection first)
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<long, (bool IsRead, Action Start)> _queued = [];
    private volatile TopologyConnection _connection = first;
    private TaskCompletionSource? _drained;
    private string? _closedReason = "the migration state of the servers is not known yet";
    private bool _allowsReads;
    private long _calls;
    private int _running;

    public TopologyConnection Connection => _connection;

    public async ValueTask<T> RunAsync<T>(bool isRead, Func<IRedisConnection, ValueTask<T>> call, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(_connection.Options.TimeProvider, _connection.Options.OperationTimeout);
        var number = Interlocked.Increment(ref _calls);
        var held = Enter(number, isRead, call);
        while (true)
        {
            var started = held is null ? null : await WaitAsync(number, held, deadline, cancellationToken).ConfigureAwait(false);
            try
            {
                return started is null ? await call(_connection).ConfigureAwait(false) : await started.ConfigureAwait(false);
            }
            catch (RedisUnavailableException exception) when (exception is { IsAbortedByMigration: true, MayHaveBeenApplied: false })
            {
                held = Enter(number, isRead, call);
            }
            finally
            {
                Leave();
            }
        }
    }

    public void Open() => Set(closedReason: null, allowsReads: true);

    /// <summary>Sets which calls are allowed through the gate and starts any queued calls that are now allowed.</summary>
    /// <param name="closedReason">The reason why writes are blocked, or null to allow them.</param>
    /// <param name="allowsReads">Whether reads are allowed while writes are blocked.</param>
    public void Set(string? closedReason, bool allowsReads)
    {
        lock (_lock)
        {
            (_closedReason, _allowsReads) = (closedReason, allowsReads);
            foreach (var (number, call) in _queued.Where(held => IsAllowed(held.Value.IsRead)).ToArray())
            {
                _queued.Remove(number);
                _running++;
                call.Start();
            }
        }
    }

    /// <summary>Replaces the connection. Pending calls that the old connection has not applied are retried on the new one.</summary>
    /// <param name="next">The new connection.</param>
    /// <param name="readOnlyReason">The reason why writes remain blocked, or null to allow them.</param>
    public async Task ReplaceAsync(TopologyConnection next, string? readOnlyReason = null)
    {
        var old = _connection;
        Task drained;
        lock (_lock)
        {
            (_closedReason, _allowsReads) = ("earlier calls to the retired servers are still pending", false);
            _drained = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            drained = _running == 0 ? Task.CompletedTask : _drained.Task;
        }

        old.AbortWaitingCalls();
        await drained.ConfigureAwait(false);
        _connection = next;
        Set(readOnlyReason, allowsReads: true);
        await old.DisposeAsync().ConfigureAwait(false);
    }

    private bool IsAllowed(bool isRead) => _closedReason is null || (isRead && _allowsReads);

    /// <summary>
    /// Returns null if the call can start immediately. Otherwise, queues the call and returns a task source that completes when
    /// <see cref="Set"/> starts it.
    /// </summary>
    private TaskCompletionSource<Task<T>>? Enter<T>(long number, bool isRead, Func<IRedisConnection, ValueTask<T>> call)
    {
        lock (_lock)
        {
            if (IsAllowed(isRead))
            {
                _running++;
                return null;
            }

            var held = new TaskCompletionSource<Task<T>>(TaskCreationOptions.RunContinuationsAsynchronously);
            _queued.Add(number, (isRead, () => held.SetResult(StartAsync())));
            return held;
        }

        // The async wrapper captures synchronous exceptions in the call's task, so that Set doesn't throw them.
        async Task<T> StartAsync() => await call(_connection).ConfigureAwait(false);
    }

    private void Leave()
    {
        lock (_lock)
        {
            if (--_running == 0)
            {
                _drained?.TrySetResult();
            }
        }
    }

    private async Task<T> WaitAsync<T>(long number, TaskCompletionSource<T> held, Deadline deadline, CancellationToken cancellationToken)
    {
        var options = _connection.Options;
        await ((Task)held.Task).WaitAsync(deadline.Remaining, options.TimeProvider, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            if (_queued.Remove(number))
            {
                cancellationToken.ThrowIfCancellationRequested();
                throw new RedisUnavailableException(
                    $"{options.Name}: the call was not sent: {_closedReason}.", TopologyConnection.RetryAfter, mayHaveBeenApplied: false);
            }
        }

        return await held.Task.ConfigureAwait(false);
    }
}

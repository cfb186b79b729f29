using RedisLib.Connections;
using RedisLib.Routing;

namespace RedisLib.Migrating;

/// <summary>
/// Passes calls to a connection that can be replaced. While the gate is closed they wait, each until its deadline. Then they start in
/// the order in which they were made, so the writes of a key keep their order. The gate begins closed.
/// </summary>
internal sealed class CallGate(TopologyConnection first)
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<long, Action> _held = [];
    private volatile TopologyConnection _connection = first;
    private TaskCompletionSource? _drained;
    private string? _whyClosed = "its servers have not said yet whether they are retired";
    private long _calls;
    private int _running;

    public TopologyConnection Connection => _connection;

    public async ValueTask<T> RunAsync<T>(Func<IRedisConnection, ValueTask<T>> call, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(_connection.Options.TimeProvider, _connection.Options.OperationTimeout);
        var number = Interlocked.Increment(ref _calls);
        var held = Enter(number, call);
        while (true)
        {
            var started = held is null ? null : await WaitAsync(number, held, deadline, cancellationToken).ConfigureAwait(false);
            try
            {
                return started is null ? await call(_connection).ConfigureAwait(false) : await started.ConfigureAwait(false);
            }
            catch (RedisUnavailableException refusal) when (refusal is { IsHandedBack: true, MayHaveBeenApplied: false })
            {
                held = Enter(number, call);
            }
            finally
            {
                Leave();
            }
        }
    }

    public void Close(string reason)
    {
        lock (_lock)
        {
            _whyClosed = reason;
        }
    }

    public void Open()
    {
        lock (_lock)
        {
            _whyClosed = null;
            _running += _held.Count;
            foreach (var start in _held.Values)
            {
                start();
            }

            _held.Clear();
        }
    }

    /// <summary>Takes back the calls that the present connection has not applied, and passes them and all later ones to the next.</summary>
    public async Task ReplaceAsync(TopologyConnection next)
    {
        var old = _connection;
        Task drained;
        lock (_lock)
        {
            _whyClosed = "earlier calls still wait for the retired servers";
            _drained = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            drained = _running == 0 ? Task.CompletedTask : _drained.Task;
        }

        old.HandCallsBack();
        await drained.ConfigureAwait(false);
        _connection = next;
        Open();
        await old.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Returns null where the call may start now, else a task that ends when <see cref="Open"/> has started it.</summary>
    private TaskCompletionSource<Task<T>>? Enter<T>(long number, Func<IRedisConnection, ValueTask<T>> call)
    {
        lock (_lock)
        {
            if (_whyClosed is null)
            {
                _running++;
                return null;
            }

            var held = new TaskCompletionSource<Task<T>>(TaskCreationOptions.RunContinuationsAsynchronously);
            _held.Add(number, () => held.SetResult(StartAsync()));
            return held;
        }

        // An exception of the call belongs to its task, and not to the caller of Open.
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
            if (_held.Remove(number))
            {
                cancellationToken.ThrowIfCancellationRequested();
                throw new RedisUnavailableException(
                    $"{options.Name}: the call was not sent: {_whyClosed}.", TopologyConnection.RetryAfter, mayHaveBeenApplied: false);
            }
        }

        return await held.Task.ConfigureAwait(false);
    }
}

using RedisLib.Connections;
using RedisLib.Routing;

namespace RedisLib.Migrating;

/// <summary>
/// Passes calls to a connection that can be replaced. While the gate is closed they wait, each until its deadline. Then they start in
/// the order in which they were made, so the writes of a key keep their order. The gate begins closed.
/// It can also be open for reads only.
/// </summary>
internal sealed class CallGate(TopologyConnection first)
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<long, (bool IsRead, Action Start)> _held = [];
    private volatile TopologyConnection _connection = first;
    private TaskCompletionSource? _drained;
    private string? _whyClosed = "its servers have not said yet whether they are retired";
    private bool _passesReads;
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
            catch (RedisUnavailableException refusal) when (refusal is { IsHandedBack: true, MayHaveBeenApplied: false })
            {
                held = Enter(number, isRead, call);
            }
            finally
            {
                Leave();
            }
        }
    }

    public void Open() => Set(whyClosed: null, passesReads: true);

    /// <summary>Sets the calls that pass, and starts those among the held ones.</summary>
    /// <param name="whyClosed">The reason why writes wait, or null if they pass.</param>
    /// <param name="passesReads">Whether reads pass although writes wait.</param>
    public void Set(string? whyClosed, bool passesReads)
    {
        lock (_lock)
        {
            (_whyClosed, _passesReads) = (whyClosed, passesReads);
            foreach (var (number, call) in _held.Where(held => Passes(held.Value.IsRead)).ToArray())
            {
                _held.Remove(number);
                _running++;
                call.Start();
            }
        }
    }

    /// <summary>Takes back the calls that the present connection has not applied, and passes them and all later ones to the next.</summary>
    /// <param name="next">The connection to use from now on.</param>
    /// <param name="whyReadOnly">The reason why writes keep waiting, or null if they pass.</param>
    public async Task ReplaceAsync(TopologyConnection next, string? whyReadOnly = null)
    {
        var old = _connection;
        Task drained;
        lock (_lock)
        {
            (_whyClosed, _passesReads) = ("earlier calls still wait for the retired servers", false);
            _drained = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            drained = _running == 0 ? Task.CompletedTask : _drained.Task;
        }

        old.HandCallsBack();
        await drained.ConfigureAwait(false);
        _connection = next;
        Set(whyReadOnly, passesReads: true);
        await old.DisposeAsync().ConfigureAwait(false);
    }

    private bool Passes(bool isRead) => _whyClosed is null || (isRead && _passesReads);

    /// <summary>Returns null where the call may start now, else a task that ends when <see cref="Set"/> has started it.</summary>
    private TaskCompletionSource<Task<T>>? Enter<T>(long number, bool isRead, Func<IRedisConnection, ValueTask<T>> call)
    {
        lock (_lock)
        {
            if (Passes(isRead))
            {
                _running++;
                return null;
            }

            var held = new TaskCompletionSource<Task<T>>(TaskCreationOptions.RunContinuationsAsynchronously);
            _held.Add(number, (isRead, () => held.SetResult(StartAsync())));
            return held;
        }

        // An exception of the call belongs to its task, and not to the caller of Set.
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

namespace RedisLib.Caching.Hybrid;

/// <summary>
/// Coalesces concurrent calls for the same key within a process. A caller never receives a result whose computation started before its
/// call.
/// </summary>
internal sealed class SingleFlight<TKey>
    where TKey : notnull
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(TKey, Type), Run> _runs = [];

    /// <summary>Runs the work, or shares a run with concurrent callers. The work is canceled once all its callers have canceled.</summary>
    /// <remarks>
    /// If a run is already in progress, the caller waits for it and then uses the next run. If that first run fails, its exception is
    /// thrown.
    /// </remarks>
    public async Task<T> RunAsync<T>(TKey key, Func<CancellationToken, Task<T>> work, CancellationToken token)
    {
        // A run already in progress may predate a removal that this caller has seen. Discard its result and use the next run.
        var (result, isOwn) = await JoinAsync((key, typeof(T)), work, token).ConfigureAwait(false);
        return isOwn ? result : (await JoinAsync((key, typeof(T)), work, token).ConfigureAwait(false)).Result;
    }

    private async Task<(T Result, bool IsOwn)> JoinAsync<T>(
        (TKey, Type) key, Func<CancellationToken, Task<T>> work, CancellationToken token)
    {
        Run run;
        bool isOwn;
        lock (_lock)
        {
            run = _runs[key] = _runs.GetValueOrDefault(key) is { Callers: > 0 } running
                ? running
                : new Run(new(TaskCreationOptions.RunContinuationsAsynchronously), new());
            isOwn = ++run.Callers == 1;
        }

        if (isOwn)
        {
            _ = CompleteAsync(key, run, work(run.Abandoned.Token));
        }

        try
        {
            var completed = (Task<T>)await run.Completion.Task.WaitAsync(token).ConfigureAwait(false);
            return (await completed.ConfigureAwait(false), isOwn);
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            await LeaveAsync(run).ConfigureAwait(false);
            throw;
        }
    }

    private Task LeaveAsync(Run run)
    {
        lock (_lock)
        {
            return --run.Callers == 0 ? run.Abandoned.CancelAsync() : Task.CompletedTask;
        }
    }

    private async Task CompleteAsync((TKey, Type) key, Run run, Task work)
    {
        await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            if (ReferenceEquals(_runs.GetValueOrDefault(key), run))
            {
                _runs.Remove(key);
            }
        }

        run.Completion.SetResult(work);
    }

    private sealed record Run(TaskCompletionSource<Task> Completion, CancellationTokenSource Abandoned)
    {
        public int Callers { get; set; }
    }
}

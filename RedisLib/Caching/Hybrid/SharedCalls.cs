namespace RedisLib.Caching.Hybrid;

/// <summary>Lets the concurrent callers of one process share the work for a key. No caller gets a result older than its call.</summary>
internal sealed class SharedCalls<TKey>
    where TKey : notnull
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(TKey, Type), Run> _runs = [];

    /// <summary>Runs the work or shares a run, and its failure too. The work is cancelled once all its callers have cancelled.</summary>
    public async Task<T> RunAsync<T>(TKey key, Func<CancellationToken, Task<T>> work, CancellationToken token)
    {
        // A run that was under way may have begun before a removal that this caller knows of. The next run begins after the call.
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
            var ended = (Task<T>)await run.Ended.Task.WaitAsync(token).ConfigureAwait(false);
            return (await ended.ConfigureAwait(false), isOwn);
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

        run.Ended.SetResult(work);
    }

    private sealed record Run(TaskCompletionSource<Task> Ended, CancellationTokenSource Abandoned)
    {
        public int Callers { get; set; }
    }
}

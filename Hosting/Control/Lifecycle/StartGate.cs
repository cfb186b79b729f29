namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>
/// Blocks the nodes from starting until the topology's dependencies are ready and its <see cref="BeforeResourceStartedEvent"/> handlers
/// have run. After a failure, the next node that starts triggers a new attempt.
/// </summary>
internal sealed class StartGate
{
    private volatile Attempt _attempt = new();

    /// <summary>Requests that the topology start, and returns a task that completes when nodes are allowed to start.</summary>
    public Task PassAsync(CancellationToken cancellationToken)
    {
        var attempt = _attempt;
        attempt.Requested.TrySetResult();
        return attempt.Opened.Task.WaitAsync(cancellationToken);
    }

    /// <summary>Requests that the topology start, without waiting.</summary>
    public void Request() => _attempt.Requested.TrySetResult();

    /// <summary>Runs <paramref name="prepare"/> on each start request until it succeeds, and then allows the nodes to start.</summary>
    public async Task OpenAsync(Func<Task> prepare, Func<Exception, Task> reportFailure, CancellationToken cancellationToken)
    {
        while (true)
        {
            var attempt = _attempt;
            await attempt.Requested.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                await prepare().ConfigureAwait(false);
                attempt.Opened.SetResult();
                return;
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                _attempt = new Attempt();
                await reportFailure(failure).ConfigureAwait(false);
                attempt.Opened.SetException(failure);
            }
        }
    }

    /// <summary>Fails all pending and future node starts with the given exception, unless the gate is already open.</summary>
    public void Close(Exception failure) => _attempt.Opened.TrySetException(failure);

    private sealed class Attempt
    {
        public TaskCompletionSource Requested { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

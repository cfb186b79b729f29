namespace RedisTopologies.Resilience.Caches;

/// <summary>Sends pending invalidations until they succeed.</summary>
internal sealed class Replayer(int capacity, CacheTelemetry? telemetry, CancellationToken stopped)
{
    /// <summary>The number of invalidations in flight while Redis accepts them.</summary>
    private const int BatchSize = 500;

    /// <summary>The number of invalidations in flight while all of them fail.</summary>
    private const int TrialSize = 2;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(200);

    private int _isRunning;

    public InvalidationQueue Queue { get; } = new(capacity, change => telemetry?.PendingChanged(change));

    /// <summary>Records that a write has finished, and starts replaying if necessary.</summary>
    public void End(InvalidationQueue.Ticket ticket, bool invalidated)
    {
        if (Queue.End(ticket, invalidated) && Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            Background.Run(RunAsync);
        }
    }

    private async Task RunAsync()
    {
        do
        {
            await DrainAsync().ConfigureAwait(false);
            Interlocked.Exchange(ref _isRunning, 0);
        }
        while (Queue.Count > 0 && Interlocked.Exchange(ref _isRunning, 1) == 0);
    }

    private async Task DrainAsync()
    {
        var (size, isDelayed) = (BatchSize, false);
        while (Queue.Count > 0)
        {
            var results = await Task.WhenAll(Queue.Take(size).Select(ReplayAsync)).ConfigureAwait(false);
            var failures = results.Count(succeeded => !succeeded);
            if (failures > 0 && !isDelayed)
            {
                isDelayed = true;
                telemetry?.ReplayDelayed();
            }

            size = failures > 0 && failures == results.Length ? TrialSize : BatchSize;
            await Task.Delay(failures > 0 || results.Length == 0 ? RetryInterval : TimeSpan.Zero, stopped).ConfigureAwait(false);
        }

        if (isDelayed)
        {
            telemetry?.Replayed();
        }
    }

    private async Task<bool> ReplayAsync(InvalidationQueue.Ticket ticket)
    {
        var succeeded = await Task.Run(ticket.Node.Value.Invalidation.Replay, stopped).SucceedsAsync().ConfigureAwait(false);
        Queue.End(ticket, succeeded);
        return succeeded;
    }
}

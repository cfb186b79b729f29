namespace RedisTopologies.Resilience.Caches;

/// <summary>Decides what happens when a read, a fill, an update, or a removal of a disposable entry is slow or fails.</summary>
/// <remarks>An operation can outlive its caller's wait, so it must not use the caller's buffers or cancellation token.</remarks>
internal sealed class CacheGuard(
    CacheConnection connection, RedisResilienceOptions options, CacheTelemetry telemetry, CancellationToken stopped)
{
    private readonly Timeouts _timeouts =
        new(options.CacheTimeout, (key, startedAt) => connection.IsReceiving(key, startedAt, options.CacheTimeout));

    private readonly Quarantine _quarantine = new(options.MaxEntryLifetime, TimeProvider.System);
    private readonly Replayer _invalidations = new(options.MaxPendingInvalidations, telemetry, stopped);

    /// <summary>The queued checks of whether a stored value differs from a fill that wasn't written. Excess checks are dropped.</summary>
    private readonly Replayer _comparisons = new(options.MaxPendingInvalidations, telemetry: null, stopped);

    public CacheConnection Connection => connection;

    public CacheTelemetry Telemetry => telemetry;

    public RecentMisses Misses { get; } = new();

    public bool Defers => options.DeferInvalidations;

    public int PendingCount => _invalidations.Queue.Count;

    public bool HasPendingWork => PendingCount + _comparisons.Queue.Count > 0;

    /// <summary>Reads an entry. Returns null if Redis is slow or unavailable, or if the entry might be stale.</summary>
    /// <param name="key">The key.</param>
    /// <param name="read">Sends the read.</param>
    /// <param name="isLookup">Whether the caller receives the result, and might therefore fill the entry.</param>
    /// <param name="token">Cancels the wait.</param>
    public async Task<byte[]?> ReadAsync(string key, Func<string, Task<byte[]?>> read, bool isLookup, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        var reason = IsBypassed(key) ? "unavailable" : MightBeStale(key) ? "invalidation" : null;
        Task<byte[]?>? operation = null;
        if (reason is null)
        {
            operation = Connection.Start(read, key);
            await _timeouts.WaitAsync(operation, key, token);
            reason = !Succeeded(operation, token) ? operation.IsCompleted ? "error" : "timeout"
                : MightBeStale(key) ? "invalidation"
                : null;
            if (reason is null && await operation.ConfigureAwait(false) is { } value)
            {
                Misses.Take(key, all: true);
                return value;
            }
        }

        if (reason is not null)
        {
            Telemetry.Missed(reason);
        }

        if (isLookup)
        {
            Misses.Add(key, operation is { IsCompleted: false } ? operation : Task.CompletedTask);
        }

        return null;
    }

    /// <summary>Stores a value that the app loaded after a miss. The write is skipped if Redis is slow, and is never retried.</summary>
    /// <param name="key">The key.</param>
    /// <param name="miss">The miss that preceded the write, if any.</param>
    /// <param name="write">Sends the write.</param>
    /// <param name="onUnwritten">Called if the write is skipped or fails. The argument is true if the write was sent.</param>
    /// <param name="hasTags">Whether the write also changes other keys.</param>
    /// <param name="token">Cancels the wait.</param>
    public async Task FillAsync(
        string key, Miss? miss, Func<Task> write, Action<bool> onUnwritten, bool hasTags, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (miss is { Read.IsCompleted: false } || IsBypassed(key))
        {
            onUnwritten(false);
            return;
        }

        var operation = WriteAsync();
        await _timeouts.WaitAsync(operation, hasTags ? null : key, token);
        _ = Succeeded(operation, token);

        async Task WriteAsync()
        {
            var generation = _quarantine.Generation;
            try
            {
                await Connection.Start(write).ConfigureAwait(false);
                _quarantine.Release(key, generation);
                Misses.Take(key, all: true);
            }
            catch (Exception exception) when (!exception.IsAppError())
            {
                onUnwritten(true);
                throw;
            }
        }
    }

    /// <summary>Replaces a value. A failure queues a deletion of the old value, and is thrown unless invalidations are deferred.</summary>
    public async Task UpdateAsync(Func<Task> write, Invalidation deletion, CancellationToken token)
    {
        var generation = _quarantine.Generation;
        if (await ChangeAsync(write, deletion, ticket: null, token).ConfigureAwait(false))
        {
            _quarantine.Release(deletion.Name, generation);
        }
    }

    /// <summary>Invalidates a key or tag. A failure is queued for replay, and is thrown unless it's deferred.</summary>
    /// <remarks>
    /// A key is queued before it's removed, so that HybridCache can't copy the old value back into memory in the meantime. A tag is queued
    /// only if its eviction is slow or fails, because a queued tag makes every output cache read a miss.
    /// </remarks>
    public Task InvalidateAsync(Func<Task> send, Invalidation invalidation, CancellationToken token) =>
        ChangeAsync(send, invalidation, invalidation.IsTag ? null : _invalidations.Queue.TryAdd(invalidation), token);

    /// <summary>Waits for an operation for at most the cache timeout, even if replies keep arriving.</summary>
    public Timeouts.Wait WaitBrieflyAsync(Task operation) => _timeouts.WaitAsync(operation, key: null, CancellationToken.None);

    /// <summary>Queues an invalidation that no caller waits for.</summary>
    public void Enqueue(Invalidation invalidation) => _ = TrackAsync(_invalidations.Queue.TryAdd(invalidation), Task.CompletedTask, false);

    /// <summary>Queues a check of a stored value. Reads of the key are misses until the check has run.</summary>
    public void EnqueueComparison(Invalidation comparison)
    {
        if (_comparisons.Queue.TryAdd(comparison) is { } ticket)
        {
            _comparisons.End(ticket, invalidated: false);
        }
    }

    /// <summary>Sends an update or a removal, and returns whether it succeeded in time.</summary>
    /// <remarks>The removal of a key is queued before it's sent. An update or an eviction is queued only if it's slow or fails.</remarks>
    private async Task<bool> ChangeAsync(
        Func<Task> send, Invalidation invalidation, InvalidationQueue.Ticket? ticket, CancellationToken token)
    {
        var (key, invalidates) = (invalidation.Name, ticket is not null);
        if (Defers && IsBypassed(key) && (ticket ??= _invalidations.Queue.TryAdd(invalidation)) is { } unsent)
        {
            _invalidations.End(unsent, invalidated: false);
            return false;
        }

        var operation = Connection.Start(send);
        if (Defers)
        {
            await _timeouts.WaitAsync(operation, invalidation.IsTag ? null : key, token);
        }
        else
        {
            await operation.WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // Invalidate the entry even if a slow update succeeds in the end, because it might have overwritten a newer value.
        if (invalidates || !(operation.IsCompletedSuccessfully || operation.HasAppError()))
        {
            _ = TrackAsync(ticket ??= _invalidations.Queue.TryAdd(invalidation), operation, invalidates);
        }

        var succeeded = Succeeded(operation, token);
        if (!succeeded && (!Defers || ticket is null))
        {
            await operation.WaitAsync(token).ConfigureAwait(false);
        }

        return succeeded;
    }

    private bool MightBeStale(string key) => _invalidations.Queue.Covers(key) || _comparisons.Queue.Covers(key) || _quarantine.Covers(key);

    private bool IsBypassed(string key)
    {
        Telemetry.SetBypassed(Connection.HasBypass());
        return Connection.IsBypassed(key, options.CacheTimeout);
    }

    /// <summary>Returns the outcome of a wait. Throws if the caller canceled it, or if the app caused the error.</summary>
    private bool Succeeded(Task operation, CancellationToken token)
    {
        if (operation.IsCompletedSuccessfully)
        {
            return true;
        }

        token.ThrowIfCancellationRequested();
        if (operation.HasAppError())
        {
            operation.GetAwaiter().GetResult();
        }

        // The first connection often takes longer than the timeout, which isn't worth a warning.
        if (operation.IsCompleted || Connection.IsCreated())
        {
            Telemetry.Failed(operation.Exception?.InnerException);
        }

        return false;
    }

    /// <summary>Keeps an invalidation pending until a write has finished. A null ticket means that the queue is full.</summary>
    private async Task TrackAsync(InvalidationQueue.Ticket? ticket, Task operation, bool invalidates)
    {
        if (ticket is { } issued)
        {
            _invalidations.End(issued, await operation.SucceedsAsync().ConfigureAwait(false) && invalidates);
            return;
        }

        _quarantine.Restart();
        Telemetry.Dropped();
    }
}

using System.Globalization;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Decides what happens when a read, a write, or an invalidation of one cache is slow or fails.</summary>
internal sealed class CacheGuard
{
    /// <summary>The suffix of the keys that are read to test a connection. These keys are never written.</summary>
    public const string ProbeKey = "redis-resilience-probe";

    private readonly Func<string, Task<byte[]?>> _read;
    private readonly RedisResilienceOptions _options;
    private readonly Bypass _bypass;
    private readonly InvalidationQueue _queue;
    private readonly Replayer _replayer;
    private readonly Quarantine _quarantine;
    private volatile bool _hasConnected;

    public CacheGuard(Func<string, Task<byte[]?>> read, RedisResilienceOptions options, CacheTelemetry telemetry, CancellationToken stopped)
    {
        (_read, _options, Telemetry) = (read, options, telemetry);
        _bypass = new Bypass(ProbeAsync, options.CacheTimeout, telemetry, stopped);
        _queue = new InvalidationQueue(options.MaxPendingInvalidations, telemetry.PendingChanged);
        _replayer = new Replayer(_queue, _bypass, telemetry, stopped);
        _quarantine = new Quarantine(options.MaxEntryLifetime, TimeProvider.System);
    }

    public CacheTelemetry Telemetry { get; }

    public bool IsBypassed => _bypass.IsActive;

    public int PendingCount => _queue.Count;

    public bool IsPending(string key) => _queue.Covers(key);

    public Task ProbeAsync(int variant) => Start(string.Create(CultureInfo.InvariantCulture, $"{variant}:{ProbeKey}"), _read);

    /// <summary>Starts a read. The first call to a cache can block while the client connects, so it runs on another thread.</summary>
    public Task<byte[]?> Start(string key, Func<string, Task<byte[]?>> read) => _hasConnected ? read(key) : StartDetached(key, read);

    /// <summary>Reads an entry. Returns null if Redis is slow or unavailable, or if the entry might be stale.</summary>
    public async Task<byte[]?> ReadAsync(string key, Func<string, Task<byte[]?>> read, Caller caller)
    {
        caller.Token.ThrowIfCancellationRequested();
        if (IsBypassed || MightBeStale(key))
        {
            return Miss(IsBypassed ? "unavailable" : "invalidation");
        }

        var operation = Start(key, read);
        await operation.WaitQuietlyAsync(_options.CacheTimeout, caller).ConfigureAwait(false);
        return !Succeeded(operation, caller) ? Miss(operation.IsCompleted ? "error" : "timeout")
            : MightBeStale(key) ? Miss("invalidation")
            : await operation.ConfigureAwait(false);
    }

    /// <summary>Writes an entry, and returns normally if Redis is slow or unavailable. The write is never repeated.</summary>
    /// <remarks>A failed write can leave an older value in place, and a late one can overwrite a newer value. Both are deleted.</remarks>
    public async Task WriteAsync(Func<Task> write, Invalidation deletion, Caller caller)
    {
        caller.Token.ThrowIfCancellationRequested();
        if (IsBypassed)
        {
            Enqueue(deletion);
            return;
        }

        var generation = _quarantine.Generation;
        var operation = Start(write);
        await operation.WaitQuietlyAsync(_options.CacheTimeout, caller).ConfigureAwait(false);
        if (!operation.IsCompletedSuccessfully && !operation.HasAppError())
        {
            Enqueue(deletion, after: operation);
        }

        if (Succeeded(operation, caller))
        {
            _quarantine.Release(deletion.Name, generation);
        }
    }

    /// <summary>Invalidates a key or tag. A failure is queued for replay, and is thrown unless invalidations are deferred.</summary>
    public async Task InvalidateAsync(Func<Task> send, Invalidation invalidation, Caller caller)
    {
        if (_options.DeferInvalidations && IsBypassed && _queue.TryAdd(invalidation, isExplicit: true) is { } unsent)
        {
            _replayer.End(unsent, invalidated: false);
            return;
        }

        // Queue a key before removing it, so that HybridCache can't copy the old value back into memory in the meantime. Queue a tag only
        // if its eviction fails or times out, because a queued tag makes every output cache read a miss.
        var ticket = invalidation.IsTag ? null : _queue.TryAdd(invalidation, isExplicit: true);
        var operation = Start(send);
        var timeout = _options.DeferInvalidations ? _options.CacheTimeout : Timeout.InfiniteTimeSpan;
        await operation.WaitQuietlyAsync(timeout, caller).ConfigureAwait(false);

        // Always replay an invalidation that is queued after it was sent, because another write might have failed in between.
        var invalidates = ticket is not null;
        if (invalidates || !operation.IsCompletedSuccessfully)
        {
            _ = TrackAsync(ticket ??= _queue.TryAdd(invalidation, isExplicit: true), operation, invalidates);
        }

        if (!Succeeded(operation, caller) && (!_options.DeferInvalidations || ticket is null))
        {
            await operation.WaitAsync(caller.Token).ConfigureAwait(false);
        }
    }

    private static Task<byte[]?> StartDetached(string key, Func<string, Task<byte[]?>> read) =>
        BlockingCalls.Factory.StartNew(() => read(key)).Unwrap();

    private Task Start(Func<Task> write) => _hasConnected ? write() : BlockingCalls.Factory.StartNew(write).Unwrap();

    private bool MightBeStale(string key) => _queue.Covers(key) || _quarantine.Covers(key);

    private byte[]? Miss(string reason)
    {
        Telemetry.Missed(reason);
        return null;
    }

    /// <summary>Records the outcome of a wait. Throws if the caller canceled it, or if the app caused the error.</summary>
    private bool Succeeded(Task operation, Caller caller)
    {
        if (operation.IsCompletedSuccessfully)
        {
            _hasConnected = true;
            _bypass.Record(replied: true);
            return true;
        }

        caller.Token.ThrowIfCancellationRequested();
        if (operation.HasAppError())
        {
            operation.GetAwaiter().GetResult();
        }

        Telemetry.Failed(operation.Exception?.InnerException);
        _bypass.Record(operation.HasReply());
        return false;
    }

    /// <summary>Queues a deletion that no caller waits for. It's sent when the specified write, if any, has finished.</summary>
    private void Enqueue(Invalidation deletion, Task? after = null) =>
        _ = TrackAsync(_queue.TryAdd(deletion, isExplicit: false), after ?? Task.CompletedTask, invalidates: false);

    /// <summary>Keeps an invalidation pending until a write has finished. A null ticket means that the queue is full.</summary>
    private async Task TrackAsync(InvalidationQueue.Ticket? ticket, Task operation, bool invalidates)
    {
        if (ticket is { } issued)
        {
            _replayer.End(issued, await operation.SucceedsAsync().ConfigureAwait(false) && invalidates);
            return;
        }

        _quarantine.Restart();
        Telemetry.Dropped();
    }
}

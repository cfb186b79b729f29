using Microsoft.Extensions.Caching.Hybrid;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Decorates HybridCache so that failed updates and removals of disposable entries are reported and replayed.</summary>
/// <remarks>HybridCache itself only logs a failed write, and stops a batch of removals at the first failure.</remarks>
internal class ResilientHybridCache(HybridCache inner, KeyRules rules) : HybridCache
{
    /// <summary>The number of removals in flight, so that a large batch doesn't delay other commands.</summary>
    private const int BatchSize = 500;

    private static readonly AsyncLocal<Update?> CurrentUpdate = new();

    public HybridCache Inner => inner;

    /// <summary>Returns the call to <see cref="SetAsync"/> that is writing a key, or null if the write is a fill.</summary>
    public static Update? FindUpdate(string key) => CurrentUpdate.Value is { } update && update.Key == key ? update : null;

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key, TState state, Func<TState, CancellationToken, ValueTask<T>> factory, HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null, CancellationToken cancellationToken = default) =>
        inner.GetOrCreateAsync(key, state, factory, options, tags, cancellationToken);

    public override async ValueTask SetAsync<T>(
        string key, T value, HybridCacheEntryOptions? options = null, IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
    {
        var update = CurrentUpdate.Value = new Update(key);
        await inner.SetAsync(key, value, options, tags, cancellationToken).ConfigureAwait(false);
        await update.Result.ConfigureAwait(false);
    }

    public override ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default) =>
        inner.RemoveAsync(key, cancellationToken);

    public override ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default) =>
        inner.RemoveByTagAsync(tag, cancellationToken);

    public override ValueTask RemoveAsync(IEnumerable<string> keys, CancellationToken cancellationToken = default) =>
        RemoveAllAsync(keys, key => inner.RemoveAsync(key, cancellationToken).AsTask());

    public override ValueTask RemoveByTagAsync(IEnumerable<string> tags, CancellationToken cancellationToken = default) =>
        RemoveAllAsync(tags, tag => inner.RemoveByTagAsync(tag, cancellationToken).AsTask());

    /// <summary>Removes every disposable key or tag, even after a failure. Then removes the others in order, until one fails.</summary>
    private async ValueTask RemoveAllAsync(IEnumerable<string>? names, Func<string, Task> remove)
    {
        var (groups, result) = ((names ?? []).ToLookup(rules.IsDisposable), Task.CompletedTask);
        foreach (var batch in groups[true].Chunk(BatchSize))
        {
            var removal = Task.WhenAll(batch.Select(remove));
            await removal.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            result = result.IsCompletedSuccessfully ? removal : result;
        }

        foreach (var name in groups[false])
        {
            await remove(name).ConfigureAwait(false);
        }

        await result.ConfigureAwait(false);
    }

    /// <summary>A call to <see cref="SetAsync"/>, and the outcome of its write to Redis.</summary>
    internal sealed record Update(string Key)
    {
        public Task Result { get; set; } = Task.CompletedTask;
    }
}

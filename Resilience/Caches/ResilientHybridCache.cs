using Microsoft.Extensions.Caching.Hybrid;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Attempts every key or tag of a removal. HybridCache stops at the first failure, so the rest would never be replayed.</summary>
internal sealed class ResilientHybridCache(HybridCache inner) : HybridCache
{
    /// <summary>The number of removals in flight, so that a large batch doesn't delay other commands.</summary>
    private const int BatchSize = 500;

    /// <summary>Wraps a cache, unless it implements newer overloads that this class would hide.</summary>
    public static HybridCache Wrap(HybridCache cache) =>
        cache.GetType().GetMethods().Count(method => method.Name == nameof(GetOrCreateAsync) && method.DeclaringType == cache.GetType()) > 1
            ? cache
            : new ResilientHybridCache(cache);

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key, TState state, Func<TState, CancellationToken, ValueTask<T>> factory, HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null, CancellationToken cancellationToken = default) =>
        inner.GetOrCreateAsync(key, state, factory, options, tags, cancellationToken);

    public override ValueTask SetAsync<T>(
        string key, T value, HybridCacheEntryOptions? options = null, IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default) => inner.SetAsync(key, value, options, tags, cancellationToken);

    public override ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default) =>
        inner.RemoveAsync(key, cancellationToken);

    public override ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default) =>
        inner.RemoveByTagAsync(tag, cancellationToken);

    public override ValueTask RemoveAsync(IEnumerable<string> keys, CancellationToken cancellationToken = default) =>
        RemoveAllAsync(keys, key => inner.RemoveAsync(key, cancellationToken).AsTask());

    public override ValueTask RemoveByTagAsync(IEnumerable<string> tags, CancellationToken cancellationToken = default) =>
        RemoveAllAsync(tags, tag => inner.RemoveByTagAsync(tag, cancellationToken).AsTask());

    private static async ValueTask RemoveAllAsync(IEnumerable<string>? names, Func<string, Task> remove)
    {
        var result = Task.CompletedTask;
        foreach (var batch in (names ?? []).Chunk(BatchSize))
        {
            var removal = Task.WhenAll(batch.Select(remove));
            await removal.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            result = result.IsCompletedSuccessfully ? removal : result;
        }

        await result.ConfigureAwait(false);
    }
}

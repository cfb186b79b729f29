using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.OutputCaching;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Guards the Redis output cache store.</summary>
internal sealed class ResilientOutputCache(OutputCacheIndex index, CacheGuard guard) : IOutputCacheBufferStore, IDisposable
{
    private readonly Func<string, Task<byte[]?>> _read = index.ReadAsync;

    public ValueTask<byte[]?> GetAsync(string key, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new(guard.ReadAsync(key, _read, isLookup: true, cancellationToken));
    }

    public async ValueTask<bool> TryGetAsync(string key, PipeWriter destination, CancellationToken cancellationToken)
    {
        if (await GetAsync(key, cancellationToken).ConfigureAwait(false) is not { } value)
        {
            return false;
        }

        await destination.WriteAsync(value, cancellationToken).ConfigureAwait(false);
        return true;
    }

    public ValueTask SetAsync(string key, byte[] value, string[]? tags, TimeSpan validFor, CancellationToken cancellationToken) =>
        SetAsync(key, new ReadOnlySequence<byte>(value), tags.AsMemory(), validFor, cancellationToken);

    public ValueTask SetAsync(
        string key, ReadOnlySequence<byte> value, ReadOnlyMemory<string> tags, TimeSpan validFor, CancellationToken cancellationToken)
    {
        var (copy, tagsCopy) = (value.ToArray(), tags.ToArray());
        var miss = guard.Misses.Take(key);

        // Skip the write if a tag's server is bypassed. In a cluster, that can be a different server from the response's.
        return Array.Exists(tagsCopy, tag => guard.Connection.IsRedisKeyBypassed(index.TagKey(tag)))
            ? default
            : new(guard.FillAsync(key, miss, WriteAsync, OnUnwritten, hasTags: tagsCopy.Length > 0, cancellationToken));

        Task WriteAsync() => Task.WhenAll(
            index.Store.SetAsync(key, copy, tagsCopy, validFor, CancellationToken.None).AsTask(), index.TagAsync(key, tagsCopy, validFor));

        // Delete a tagged response after a failed write. It might be stored without its tags, where no eviction would find it.
        void OnUnwritten(bool wasSent)
        {
            if (wasSent && tagsCopy.Length > 0)
            {
                guard.Enqueue(new(key, () => index.DeleteAsync(key)));
            }
        }
    }

    /// <summary>Evicts a tag. Like Microsoft's store, it fails only if the tag can't be read. Rejected deletions are replayed.</summary>
    public async ValueTask EvictByTagAsync(string tag, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(tag);
        var eviction = new Invalidation(tag, () => index.StartEvictionAsync(tag).Unwrap(), IsTag: true);
        var confirmation = Task.CompletedTask;
        await guard.InvalidateAsync(StartAsync, eviction, cancellationToken).ConfigureAwait(false);
        await guard.WaitBrieflyAsync(confirmation);

        async Task StartAsync() => confirmation = ConfirmAsync(await index.StartEvictionAsync(tag).ConfigureAwait(false));

        async Task ConfirmAsync(Task deletions)
        {
            if (!await deletions.SucceedsAsync().ConfigureAwait(false))
            {
                guard.Enqueue(eviction);
            }
        }
    }

    public void Dispose() => (index.Store as IDisposable)?.Dispose();
}

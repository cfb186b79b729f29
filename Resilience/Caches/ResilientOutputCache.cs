using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.OutputCaching;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Guards the Redis output cache store.</summary>
internal sealed class ResilientOutputCache(IOutputCacheStore inner, OutputCacheIndex index, CacheGuard guard)
    : IOutputCacheBufferStore, IDisposable
{
    private readonly Func<string, Task<byte[]?>> _read = key => inner.GetAsync(key, CancellationToken.None).AsTask();

    public ValueTask<byte[]?> GetAsync(string key, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new(guard.ReadAsync(key, _read, cancellationToken));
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
        // Storing a response isn't an update, so skipping it leaves nothing to invalidate.
        if (guard.IsBypassed)
        {
            return default;
        }

        var (copy, tagsCopy) = (value.ToArray(), tags.ToArray());
        return new(guard.WriteAsync(WriteAsync, Deletion(key), cancellationToken));

        Task WriteAsync() => Task.WhenAll(
            inner.SetAsync(key, copy, tagsCopy, validFor, CancellationToken.None).AsTask(), index.TagAsync(key, tagsCopy, validFor));
    }

    public ValueTask EvictByTagAsync(string tag, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(tag);
        return new(guard.InvalidateAsync(EvictAsync, new(tag, EvictAsync, IsTag: true), cancellationToken));

        async Task EvictAsync()
        {
            // If nothing was found, the store tries too, in case a later version of it names its keys differently.
            if (!await index.EvictAsync(tag).ConfigureAwait(false))
            {
                await inner.EvictByTagAsync(tag, CancellationToken.None).ConfigureAwait(false);
            }
        }
    }

    public void Dispose() => (inner as IDisposable)?.Dispose();

    private Invalidation Deletion(string key) => new(key, () => index.DeleteAsync(key));
}

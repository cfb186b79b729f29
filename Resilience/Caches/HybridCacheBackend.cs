using System.Buffers;
using System.Buffers.Binary;
using Microsoft.Extensions.Caching.Distributed;

namespace RedisTopologies.Resilience.Caches;

/// <summary>The distributed cache that HybridCache uses. Keys need no prefix, and tag markers get special treatment.</summary>
/// <remarks>
/// A marker holds the time at which a tag was invalidated. A missing marker means "never", so markers never fail open and are never
/// deleted. If reading one throws, HybridCache assumes that the tag has just been invalidated.
/// </remarks>
internal sealed class HybridCacheBackend(IDistributedCache inner, CacheGuard guard, KeyRules keys, TimeProvider clock)
    : ResilientDistributedCache(inner, guard, keys.IsHybridEntry, owned: null)
{
    public const string MarkerPrefix = "__MSFT_HCT__";

    /// <summary>How far ahead a replayed marker is dated, so that it can't replace a later one. It's the client's timeout.</summary>
    private static readonly TimeSpan ReplayMargin = TimeSpan.FromSeconds(5);

    /// <summary>The read of the marker that applies to all entries. HybridCache starts it once, and ignores it until it's done.</summary>
    private Task _wildcard = Task.CompletedTask;

    public override Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        if (!KeyRules.IsTagMarker(key))
        {
            return _wildcard.IsCompleted ? base.GetAsync(key, token)
                : keys.IsHybridEntry(key) ? Guard.ReadAsync(key, ReadAfterWildcardAsync, token)
                : ReadAfterWildcardAsync(key);
        }

        // Read markers without the cache timeout. A timed-out read would make HybridCache discard every entry that has the tag.
        var read = Guard.IsBypassed || Guard.IsPending(key)
            ? Task.FromException<byte[]?>(new TimeoutException("Redis is slow or unavailable."))
            : Guard.Start(key, marker => Inner.GetAsync(marker, CancellationToken.None));
        _wildcard = key == MarkerPrefix + "*" ? read : _wildcard;
        return read;
    }

    protected override Task WriteAsync(
        string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token) =>
        KeyRules.IsTagMarker(key) && value.ToArray() is var copy
            ? Guard.InvalidateAsync(
                () => Inner.SetAsync(key, copy, options, CancellationToken.None), new(key, () => ReplayMarkerAsync(key, options)), token)
            : base.WriteAsync(key, value, options, token);

    private async Task<byte[]?> ReadAfterWildcardAsync(string key)
    {
        await _wildcard.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await Inner.GetAsync(key, CancellationToken.None).ConfigureAwait(false);
    }

    private async Task ReplayMarkerAsync(string key, DistributedCacheEntryOptions options)
    {
        var time = clock.GetUtcNow() + ReplayMargin;
        var marker = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(marker, time.UtcTicks);
        await Inner.SetAsync(key, marker, options, CancellationToken.None).ConfigureAwait(false);
        if (clock.GetUtcNow() > time)
        {
            throw new TimeoutException("The marker might have replaced a later one, and must be written again.");
        }
    }
}

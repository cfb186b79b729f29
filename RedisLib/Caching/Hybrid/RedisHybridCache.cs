using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace RedisLib.Caching.Hybrid;

/// <summary>A HybridCache whose first level is the near cache of a connection, so that it is as fresh as that one.</summary>
internal sealed partial class RedisHybridCache : HybridCache
{
    private readonly string _topology;
    private readonly TimeProvider _clock;
    private readonly HybridCacheOptions _options;
    private readonly ILogger _logger;
    private readonly Serializers _serializers;
    private readonly EntryStore _entries;
    private readonly TagStore _tags;
    private readonly PrivateEntries _private;

    public RedisHybridCache(IRedisConnection connection, string instanceName, TimeProvider clock, IServiceProvider services)
    {
        _topology = connection.Name;
        _clock = clock;
        _options = services.GetRequiredService<IOptions<HybridCacheOptions>>().Value;
        _logger = services.GetService<ILogger<RedisHybridCache>>() ?? NullLogger<RedisHybridCache>.Instance;
        _serializers = new(services, _logger);
        _entries = new(connection, instanceName, clock);
        _tags = new(connection, instanceName);
        _private = new(services.GetRequiredService<IMemoryCache>());
    }

    public override async ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(factory);
        cancellationToken.ThrowIfCancellationRequested();
        var policy = EntryPolicy.Of(options, _options.DefaultEntryOptions);
        if (!Accepts(key))
        {
            return policy.Computes ? await factory(state, cancellationToken).ConfigureAwait(false) : default!;
        }

        try
        {
            if (await FindAsync<T>(key, policy, cancellationToken).ConfigureAwait(false) is (true, var value))
            {
                return value;
            }
        }
        catch (RedisException failure)
        {
            HybridCacheLog.Bypassed(_logger, _topology, failure.Message);
            policy = policy.Uncached();
        }

        return policy.Computes
            ? await CreateAsync(key, state, factory, policy, _tags.KeysOf(tags), cancellationToken).ConfigureAwait(false)
            : default!;
    }

    public override async ValueTask SetAsync<T>(
        string key,
        T value,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
    {
        var policy = EntryPolicy.Of(options, _options.DefaultEntryOptions);
        if (!Accepts(key) || _serializers.Write(value) is not { } entry || !Accepts(entry))
        {
            // The old value must not outlive its replacement.
            await RemoveAsync(key, cancellationToken).ConfigureAwait(false);
            return;
        }

        var tagKeys = _tags.KeysOf(tags);
        if (policy.WritesShared)
        {
            var versions = await _tags.KeepAsync(tagKeys, policy.TagLife, cancellationToken).ConfigureAwait(false);
            await Task.WhenAll(
                RemovePrivateAsync(key, cancellationToken),
                _entries.ReplaceAsync(key, EntryStore.AnyId, entry.With(versions, policy.Sliding), policy.Expiration, cancellationToken))
                .ConfigureAwait(false);
        }

        if (policy.WritesPrivate)
        {
            var versions = await KeepPrivateTagsAsync(key, tagKeys, policy, cancellationToken).ConfigureAwait(false);
            _private.Set(key, entry.With(versions, policy.Sliding), policy.LocalExpiration);
        }
    }

    public override ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        return new(Task.WhenAll(_entries.RemoveAsync(key, cancellationToken), RemovePrivateAsync(key, cancellationToken)));
    }

    public override ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(tag);
        return new(_tags.RemoveAsync(_tags.KeyOf(tag), cancellationToken));
    }

    /// <summary>Looks for a valid value. It completes at once if the entry and its tags are in memory.</summary>
    private async ValueTask<Lookup<T>> FindAsync<T>(string key, EntryPolicy policy, CancellationToken token)
    {
        if (policy.ReadsPrivate && _private.Find(key) is { } own
            && await ValueAsync<T>(own, mayBeLocal: true, token).ConfigureAwait(false) is { IsFound: true } found)
        {
            return found;
        }

        if (!policy.ReadsShared)
        {
            return default;
        }

        var copy = policy.ReadsNear ? await _entries.ReadNearAsync(key, token).ConfigureAwait(false) : null;
        if (copy is not null && _clock.GetElapsedTime(copy.ReadAt) < policy.LocalExpiration)
        {
            _entries.Slide(key, copy);
            return await ValueAsync<T>(copy, mayBeLocal: true, token).ConfigureAwait(false);
        }

        var entry = await _entries.ReadAsync(key, token).ConfigureAwait(false);
        _entries.Slide(key, entry);
        var lookup = await ValueAsync<T>(entry, mayBeLocal: false, token).ConfigureAwait(false);
        if (lookup.IsFound && copy?.Id == entry.Id)
        {
            copy.ReadAt = _clock.GetTimestamp();
        }

        return lookup;
    }

    /// <summary>The tags are read after the entry. A version that is current now was current then, so no snapshot is needed.</summary>
    private async ValueTask<Lookup<T>> ValueAsync<T>(Entry entry, bool mayBeLocal, CancellationToken token) =>
        entry.HasValue && await _tags.AreCurrentAsync(entry.Tags, mayBeLocal, token).ConfigureAwait(false)
            ? _serializers.Read<T>(entry)
            : default;

    private Task<TagVersion[]> KeepPrivateTagsAsync(string key, string[] tagKeys, EntryPolicy policy, CancellationToken token) =>
        _tags.KeepAsync([.. tagKeys, _tags.PrivateKeyOf(key)], policy.TagLife, token);

    /// <summary>Ends the private entries of a key on all instances.</summary>
    private Task RemovePrivateAsync(string key, CancellationToken token)
    {
        _private.Remove(key);
        return _tags.RemoveAsync(_tags.PrivateKeyOf(key), token);
    }

    private bool Accepts(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (string.IsNullOrWhiteSpace(key) || key.Length > _options.MaximumKeyLength)
        {
            HybridCacheLog.KeyRefused(_logger, key.Length, _options.MaximumKeyLength);
            return false;
        }

        return true;
    }

    private bool Accepts(Entry entry)
    {
        if (entry.Data.Length > _options.MaximumPayloadBytes)
        {
            HybridCacheLog.ValueRefused(_logger, entry.Data.Length, _options.MaximumPayloadBytes);
            return false;
        }

        return true;
    }
}

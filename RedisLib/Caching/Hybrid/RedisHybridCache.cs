using System.Buffers;
using System.Text;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace RedisLib.Caching.Hybrid;

/// <summary>
/// A <see cref="HybridCache"/> that uses the connection's near cache as its primary cache and has the same consistency guarantees.
/// </summary>
internal sealed partial class RedisHybridCache : HybridCache
{
    private readonly string _topology;
    private readonly TimeProvider _clock;
    private readonly HybridCacheOptions _options;
    private readonly ILogger _logger;
    private readonly Serializers _serializers;
    private readonly EntryStore _entries;
    private readonly TagStore _tags;
    private readonly CircuitBreaker _circuitBreaker;
    private readonly LocalOnlyEntries _localOnly;
    private readonly LocalEntryTracker _tracker;

    public RedisHybridCache(IRedisConnection connection, string instanceName, TimeProvider clock, IServiceProvider services)
    {
        _topology = connection.Name;
        _clock = clock;
        _options = services.GetRequiredService<IOptions<HybridCacheOptions>>().Value;
        _logger = services.GetService<ILogger<RedisHybridCache>>() ?? NullLogger<RedisHybridCache>.Instance;
        _serializers = new(services, _logger);
        _entries = new(connection, instanceName, clock);
        _tags = new(connection, instanceName);
        var timeout = services.GetRequiredService<IOptions<CircuitBreakerOptions>>().Value.Timeout;
        _circuitBreaker = new(connection, _tags.ReadWildcard, timeout, _logger);
        _localOnly = new(services.GetRequiredService<IMemoryCache>(), _tags, _circuitBreaker);
        _tracker = services.GetRequiredService<LocalEntryTracker>();
    }

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default) =>
        GetOrComputeAsync(key, state, factory, options, tags, context: null, cancellationToken);

    /// <summary>Replaces the inherited implementation, whose <c>SetAsync</c> after the factory can overwrite a newer value.</summary>
    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, HybridCacheEntryContext, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(factory);
        var context = new FactoryContext(options, _options.DefaultEntryOptions);
        return GetOrComputeAsync(
            key,
            (State: state, Factory: factory, Context: context),
            static (call, token) => call.Factory(call.State, call.Context.Value, token),
            options,
            tags,
            context,
            cancellationToken);
    }

    public override async ValueTask SetAsync<T>(
        string key,
        T value,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        var policy = GetPolicy(key, options);
        if (!policy.WritesShared && !policy.WritesLocalOnly)
        {
            return;
        }

        var tagKeys = _tags.GetKeys(tags);
        if (!IsCacheable(key) || _serializers.Write(value, policy) is not { } entry || !IsCacheable(entry, policy))
        {
            // The new value can't be cached, so remove the old value to avoid serving stale data.
            _localOnly.Remove(key);
            _tracker.Remove(key);
            if (policy.WritesShared)
            {
                await RemoveAsync(key, cancellationToken).ConfigureAwait(false);
            }
        }
        else if (policy.WritesShared)
        {
            var versions = await _tags.EnsureAsync(tagKeys, policy.TagTtl, cancellationToken).ConfigureAwait(false);
            _tracker.RecordWrite(key, entry, policy);
            await RemoveLocalOnlyAsync(key, cancellationToken).ConfigureAwait(false);
            await _entries.ReplaceAsync(key, EntryStore.AnyId, entry.With(versions, policy.Sliding), policy.Expiration, cancellationToken)
                .ConfigureAwait(false);
        }
        else
        {
            var snapshot = _localOnly.TakeSnapshot(key, tagKeys, policy.TagTtl);
            _localOnly.Set(key, entry, snapshot, policy);
            _tracker.Remove(key);
            await _circuitBreaker.WaitAsync(snapshot.Versions, cancellationToken).ConfigureAwait(false);
        }
    }

    public override ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        _tracker.Remove(key);

        return new(RemoveInOrderAsync());

        // Remove the per-key tag before the entry, as SetAsync does. A concurrent refresh checks the tag after claiming the key.
        // The tag may be on another shard, so the two removals can't be atomic.
        async Task RemoveInOrderAsync()
        {
            await RemoveLocalOnlyAsync(key, cancellationToken).ConfigureAwait(false);
            await _entries.RemoveAsync(key, cancellationToken).ConfigureAwait(false);
        }
    }

    public override ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default)
    {
        if (tag is null)
        {
            return default;
        }

        var tagKey = _tags.GetKey(tag);
        _localOnly.RemoveTag(tagKey);
        return new(_tags.RemoveAsync(tagKey, cancellationToken));
    }

    /// <summary>
    /// Returns whether the text is free of unpaired surrogates. UTF-8 encoding replaces them, so different keys could map to the same Redis
    /// key.
    /// </summary>
    private static bool IsValidUnicode(ReadOnlySpan<char> text)
    {
        while (text.IndexOfAnyInRange('\uD800', '\uDFFF') is >= 0 and var index)
        {
            if (Rune.DecodeFromUtf16(text[index..], out _, out var length) != OperationStatus.Done)
            {
                return false;
            }

            text = text[(index + length)..];
        }

        return true;
    }

    private async ValueTask<T> GetOrComputeAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options,
        IEnumerable<string>? tags,
        FactoryContext? context,
        CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(factory);
        token.ThrowIfCancellationRequested();
        var policy = GetPolicy(key, options);
        if (!IsCacheable(key))
        {
            return policy.Computes ? await factory(state, token).ConfigureAwait(false) : default!;
        }

        try
        {
            if (await FindAsync<T>(key, policy, token).ConfigureAwait(false) is (true, var value))
            {
                return value;
            }
        }
        catch (RedisException failure)
        {
            HybridCacheLog.Bypassed(_logger, _topology, failure.Message);
            policy = policy with { IsOffline = true };
        }

        return policy.Computes
            ? await CreateAsync(new(key, _tags.GetKeys(tags), policy, context), state, factory, token).ConfigureAwait(false)
            : default!;
    }

    private EntryPolicy GetPolicy(string? key, HybridCacheEntryOptions? options)
    {
        var policy = EntryPolicy.Create(options, _options.DefaultEntryOptions);
        if (IsValidUnicode(key))
        {
            return policy;
        }

        HybridCacheLog.KeyMalformed(_logger);
        return policy with { IsOffline = true, Flags = policy.Flags | HybridCacheEntryFlags.DisableDistributedCache };
    }

    /// <summary>Invalidates a key's local-only entries on all app instances.</summary>
    private Task RemoveLocalOnlyAsync(string key, CancellationToken token)
    {
        _localOnly.Remove(key);
        return _tags.RemoveAsync(_tags.GetPerKeyTag(key), token);
    }

    private bool IsCacheable(string? key)
    {
        if (string.IsNullOrWhiteSpace(key) || key.Length > _options.MaximumKeyLength)
        {
            HybridCacheLog.KeyRefused(_logger, key?.Length ?? 0, _options.MaximumKeyLength);
            return false;
        }

        return true;
    }

    /// <summary>
    /// Returns whether an entry is within the payload size limit. The limit doesn't apply to local-only immutable values, which are stored
    /// as objects.
    /// </summary>
    private bool IsCacheable(Entry entry, EntryPolicy policy)
    {
        if (entry.Data.Length > _options.MaximumPayloadBytes && (policy.WritesShared || entry.SharedValue is null))
        {
            HybridCacheLog.ValueRefused(_logger, entry.Data.Length, _options.MaximumPayloadBytes);
            return false;
        }

        return true;
    }
}

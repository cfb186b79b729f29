using System.Buffers;
using System.Text;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace RedisLib.Caching.Hybrid;

/// <summary>A HybridCache whose first level is the near cache of a connection, so that it is as fresh as that one.</summary>
/// <remarks>Create it with <see cref="ContextOverload.CreateCache"/>, which derives from this class for version 11.</remarks>
internal partial class RedisHybridCache : HybridCache
{
    private readonly string _topology;
    private readonly TimeProvider _clock;
    private readonly HybridCacheOptions _options;
    private readonly ILogger _logger;
    private readonly Serializers _serializers;
    private readonly EntryStore _entries;
    private readonly TagStore _tags;
    private readonly OptionalCalls _optional;
    private readonly PrivateEntries _private;
    private readonly HeldEntries _held;

    public RedisHybridCache(IRedisConnection connection, string instanceName, TimeProvider clock, IServiceProvider services)
    {
        _topology = connection.Name;
        _clock = clock;
        _options = services.GetRequiredService<IOptions<HybridCacheOptions>>().Value;
        _logger = services.GetService<ILogger<RedisHybridCache>>() ?? NullLogger<RedisHybridCache>.Instance;
        _serializers = new(services, _logger);
        _entries = new(connection, instanceName, clock);
        _tags = new(connection, instanceName);
        var timeout = services.GetRequiredService<IOptions<OptionalCallOptions>>().Value.Timeout;
        _optional = new(connection, _tags.ReadWildcard, timeout, _logger);
        _private = new(services.GetRequiredService<IMemoryCache>(), _tags, _optional);
        _held = services.GetRequiredService<HeldEntries>();
    }

    public override ValueTask<T> GetOrCreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options = null,
        IEnumerable<string>? tags = null,
        CancellationToken cancellationToken = default) =>
        GetOrComputeAsync(key, state, factory, options, tags, context: null, cancellationToken);

    /// <summary>Implements the overload of version 11. <typeparamref name="TContext"/> is <c>HybridCacheEntryContext</c>.</summary>
    public ValueTask<T> GetOrCreateWithContextAsync<TState, TContext, T>(
        string key,
        TState state,
        Func<TState, TContext, CancellationToken, ValueTask<T>> factory,
        HybridCacheEntryOptions? options,
        IEnumerable<string>? tags,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(factory);
        var context = new FactoryContext(options, _options.DefaultEntryOptions);
        return GetOrComputeAsync(
            key,
            (State: state, Factory: factory, Context: context),
            static (call, token) => call.Factory(call.State, (TContext)call.Context.Value, token),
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
        var policy = PolicyOf(key, options);
        if (!policy.WritesShared && !policy.WritesPrivate)
        {
            return;
        }

        var tagKeys = _tags.KeysOf(tags);
        if (!Accepts(key) || _serializers.Write(value, policy) is not { } entry || !Accepts(entry, policy))
        {
            // The old value must not outlive its replacement.
            _private.Remove(key);
            _held.Remove(key);
            if (policy.WritesShared)
            {
                await RemoveAsync(key, cancellationToken).ConfigureAwait(false);
            }
        }
        else if (policy.WritesShared)
        {
            var versions = await _tags.KeepAsync(tagKeys, policy.TagLife, cancellationToken).ConfigureAwait(false);
            _held.NoteWrite(key, entry, policy);
            await RemovePrivateAsync(key, cancellationToken).ConfigureAwait(false);
            await _entries.ReplaceAsync(key, EntryStore.AnyId, entry.With(versions, policy.Sliding), policy.Expiration, cancellationToken)
                .ConfigureAwait(false);
        }
        else
        {
            var snapshot = _private.TakeSnapshot(key, tagKeys, policy.TagLife);
            _private.Set(key, entry, snapshot, policy);
            _held.Remove(key);
            await _optional.WaitAsync(snapshot.Versions, cancellationToken).ConfigureAwait(false);
        }
    }

    public override ValueTask RemoveAsync(string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        _held.Remove(key);

        return new(RemoveInOrderAsync());

        // The key's tag goes first, as in SetAsync: a refresh in progress checks it after taking the key. It may be on another shard.
        async Task RemoveInOrderAsync()
        {
            await RemovePrivateAsync(key, cancellationToken).ConfigureAwait(false);
            await _entries.RemoveAsync(key, cancellationToken).ConfigureAwait(false);
        }
    }

    public override ValueTask RemoveByTagAsync(string tag, CancellationToken cancellationToken = default)
    {
        if (tag is null)
        {
            return default;
        }

        var tagKey = _tags.KeyOf(tag);
        _private.RemoveTag(tagKey);
        return new(_tags.RemoveAsync(tagKey, cancellationToken));
    }

    /// <summary>Whether the text has no unpaired surrogate. UTF-8 replaces those, so different keys would share one Redis key.</summary>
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
        var policy = PolicyOf(key, options);
        if (!Accepts(key))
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
            ? await CreateAsync(new(key, _tags.KeysOf(tags), policy, context), state, factory, token).ConfigureAwait(false)
            : default!;
    }

    private EntryPolicy PolicyOf(string? key, HybridCacheEntryOptions? options)
    {
        var policy = EntryPolicy.Of(options, _options.DefaultEntryOptions);
        if (IsValidUnicode(key))
        {
            return policy;
        }

        HybridCacheLog.KeyMalformed(_logger);
        return policy with { IsOffline = true, Flags = policy.Flags | HybridCacheEntryFlags.DisableDistributedCache };
    }

    /// <summary>Invalidates the private entries of a key on all instances.</summary>
    private Task RemovePrivateAsync(string key, CancellationToken token)
    {
        _private.Remove(key);
        return _tags.RemoveAsync(_tags.PrivateKeyOf(key), token);
    }

    private bool Accepts(string? key)
    {
        if (string.IsNullOrWhiteSpace(key) || key.Length > _options.MaximumKeyLength)
        {
            HybridCacheLog.KeyRefused(_logger, key?.Length ?? 0, _options.MaximumKeyLength);
            return false;
        }

        return true;
    }

    /// <summary>Checks the size limit. It doesn't apply to a private immutable value, which is stored as an object.</summary>
    private bool Accepts(Entry entry, EntryPolicy policy)
    {
        if (entry.Data.Length > _options.MaximumPayloadBytes && (policy.WritesShared || entry.SharedValue is null))
        {
            HybridCacheLog.ValueRefused(_logger, entry.Data.Length, _options.MaximumPayloadBytes);
            return false;
        }

        return true;
    }
}

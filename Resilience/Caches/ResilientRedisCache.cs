using System.Buffers;
using System.IO.Hashing;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.StackExchangeRedis;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Sends calls for disposable keys through a <see cref="CacheGuard"/>, and all other calls to the inner cache.</summary>
/// <remarks>The class derives from <see cref="RedisCache"/> only so that an app's cast still succeeds.</remarks>
internal sealed class ResilientRedisCache(RedisCache inner, RedisCacheOptions settings, CacheGuard guard, KeyRules keys)
    : RedisCache(settings), IBufferDistributedCache, IDisposable
{
    private readonly Func<string, Task<byte[]?>> _read = key => inner.GetAsync(key, CancellationToken.None);
    private readonly Func<string, Task<byte[]?>> _readInline = key => RunInline(() => inner.Get(key));
    private readonly TagMarkers _markers = new(inner, guard);

    public RedisCache Inner => inner;

    public KeyRules Keys => keys;

    public bool OwnsInner { get; set; }

    /// <summary>Gets or sets whether the only caller is a <see cref="ResilientHybridCache"/>, which identifies its updates.</summary>
    public bool KnowsUpdates { get; set; }

    byte[]? IDistributedCache.Get(string key) => keys.IsDisposable(key)
        ? guard.ReadAsync(key, CanRunInline() ? _readInline : _read, isLookup: true, default).GetAwaiter().GetResult()
        : PassThrough(() => inner.Get(key));

    public new Task<byte[]?> GetAsync(string key, CancellationToken token = default) => keys.IsDisposable(key)
        ? guard.ReadAsync(key, _markers.WildcardRead.IsCompleted ? _read : ReadAfterWildcardAsync, isLookup: true, token)
        : GetUndeclaredAsync(key, token);

    bool IBufferDistributedCache.TryGet(string key, IBufferWriter<byte> destination) =>
        TryCopy(((IDistributedCache)this).Get(key), destination);

    async ValueTask<bool> IBufferDistributedCache.TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token) =>
        TryCopy(await GetAsync(key, token).ConfigureAwait(false), destination);

    void IDistributedCache.Set(string key, byte[] value, DistributedCacheEntryOptions options) => Set(key, ToSequence(value), options);

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var copy = value.ToArray();
        Run(key, () => inner.Set(key, copy, options), () => inner.SetAsync(key, copy, options),
            write => WriteAsync(key, copy, write, default));
    }

    Task IDistributedCache.SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token) =>
        SetAsync(key, ToSequence(value), options, token).AsTask();

    public ValueTask SetAsync(
        string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(options);

        // Copy the value, because the write can outlive this call.
        var copy = value.ToArray();
        return new(keys.IsDisposable(key) ? WriteAsync(key, copy, () => inner.SetAsync(key, copy, options, CancellationToken.None), token)
            : keys.IsDisposable(TagMarkers.GetTag(key)) ? _markers.WriteAsync(key, copy, options, token)
            : PassThroughAsync(() => inner.SetAsync(key, copy, options, token)));
    }

    void IDistributedCache.Remove(string key) =>
        Run(key, () => inner.Remove(key), Deletion(key).Replay, send => guard.InvalidateAsync(send, Deletion(key), default));

    Task IDistributedCache.RemoveAsync(string key, CancellationToken token) => keys.IsDisposable(key) && Deletion(key) is var deletion
        ? guard.InvalidateAsync(deletion.Replay, deletion, token)
        : PassThroughAsync(() => inner.RemoveAsync(key, token));

    void IDistributedCache.Refresh(string key) =>
        Run(key, () => inner.Refresh(key), () => inner.RefreshAsync(key), send => RefreshAsync(key, send, default));

    Task IDistributedCache.RefreshAsync(string key, CancellationToken token) => keys.IsDisposable(key)
        ? RefreshAsync(key, () => inner.RefreshAsync(key, CancellationToken.None), token)
        : PassThroughAsync(() => inner.RefreshAsync(key, token));

    void IDisposable.Dispose()
    {
        Dispose();
        (OwnsInner ? inner : null)?.Dispose();
    }

    private static ReadOnlySequence<byte> ToSequence(byte[] value) => new(value ?? throw new ArgumentNullException(nameof(value)));

    private static bool TryCopy(byte[]? value, IBufferWriter<byte> destination)
    {
        destination.Write(value);
        return value is not null;
    }

    private static Task<byte[]?> RunInline(Func<byte[]?> call)
    {
        try
        {
            return Task.FromResult(call());
        }
        catch (Exception exception)
        {
            return Task.FromException<byte[]?>(exception);
        }
    }

    /// <summary>Returns whether a synchronous call can run on the caller's thread, where only the client's timeout applies.</summary>
    private bool CanRunInline() => guard.Connection.IsCreated();

    /// <summary>Makes a synchronous call that has no result.</summary>
    /// <param name="key">The key.</param>
    /// <param name="call">The call to the inner cache.</param>
    /// <param name="callAsync">The asynchronous equivalent, which is used if the call can't run on the caller's thread.</param>
    /// <param name="guarded">Passes either one to the guard, if the key is disposable.</param>
    private void Run(string key, Action call, Func<Task> callAsync, Func<Func<Task>, Task> guarded)
    {
        if (keys.IsDisposable(key))
        {
            guarded(CanRunInline() ? () => RunInline(Call) : callAsync).GetAwaiter().GetResult();
        }
        else
        {
            PassThrough(Call);
        }

        byte[]? Call()
        {
            call();
            return null;
        }
    }

    /// <summary>Makes a call for an undeclared key. It waits for a lost connection even if the app has set FailFast.</summary>
    private byte[]? PassThrough(Func<byte[]?> call)
    {
        guard.Connection.WaitWhileFailingFastAsync().GetAwaiter().GetResult();
        return call();
    }

    /// <inheritdoc cref="PassThrough"/>
    private async Task PassThroughAsync(Func<Task> call)
    {
        await guard.Connection.WaitWhileFailingFastAsync().ConfigureAwait(false);
        await call().ConfigureAwait(false);
    }

    /// <summary>Reads an undeclared key or a tag marker. A failure is thrown, and is never treated as a miss.</summary>
    private Task<byte[]?> GetUndeclaredAsync(string key, CancellationToken token)
    {
        return keys.DeclaresAnything && TagMarkers.GetTag(key) is not null
            ? _markers.ReadAsync(key, () => ReadAsync(Task.CompletedTask))
            : ReadAsync(_markers.WildcardStarted);

        async Task<byte[]?> ReadAsync(Task after)
        {
            await after.ConfigureAwait(false);
            await guard.Connection.WaitWhileFailingFastAsync().ConfigureAwait(false);
            return await inner.GetAsync(key, token).ConfigureAwait(false);
        }
    }

    private async Task<byte[]?> ReadAfterWildcardAsync(string key)
    {
        await _markers.WildcardRead.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await _read(key).ConfigureAwait(false);
    }

    private Task<byte[]?> RefreshAsync(string key, Func<Task> send, CancellationToken token)
    {
        return guard.ReadAsync(key, SendAsync, isLookup: false, token);

        async Task<byte[]?> SendAsync(string _)
        {
            await send().ConfigureAwait(false);
            return null;
        }
    }

    /// <summary>Writes a disposable entry as a fill if the request has just missed it, and as an update otherwise.</summary>
    private Task WriteAsync(string key, byte[] value, Func<Task> write, CancellationToken token)
    {
        var (update, miss) = (ResilientHybridCache.FindUpdate(key), guard.Misses.Take(key));
        if (update is null && miss is not null)
        {
            return guard.FillAsync(key, miss, write, _ => CompareLater(key, value), hasTags: false, token);
        }

        var result = guard.UpdateAsync(write, Deletion(key), token);
        update?.Result = result;
        return result;
    }

    /// <summary>Queues a comparison of an unwritten value with the stored one, which is deleted if they differ.</summary>
    /// <remarks>An app that reads, modifies, and writes an entry looks the same as one that fills it.</remarks>
    private void CompareLater(string key, byte[] value)
    {
        if (!KnowsUpdates && XxHash128.HashToUInt128(value) is var hash)
        {
            guard.EnqueueComparison(new(key, async () =>
            {
                if (await _read(key).ConfigureAwait(false) is { } stored && XxHash128.HashToUInt128(stored) != hash)
                {
                    await inner.RemoveAsync(key, CancellationToken.None).ConfigureAwait(false);
                }
            }));
        }
    }

    private Invalidation Deletion(string key) => new(key, () => inner.RemoveAsync(key, CancellationToken.None));
}

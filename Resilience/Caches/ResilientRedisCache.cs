using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Guards the disposable keys of a Redis distributed cache. All other keys pass through.</summary>
/// <remarks>The class derives from <see cref="RedisCache"/> only so that an app's cast still succeeds.</remarks>
internal sealed class ResilientRedisCache(RedisCache inner, RedisCacheOptions settings, CacheGuard guard, KeyRules keys)
    : RedisCache(settings), IBufferDistributedCache, IDisposable
{
    /// <summary>
    /// Whether a synchronous call has failed on this thread. StackExchange.Redis before 3.2 can mistake the completion of that call for
    /// the completion of the thread's next one, which then returns another key's value.
    /// </summary>
    [ThreadStatic]
    private static bool _hasThreadFailed;

    private readonly Func<string, Task<byte[]?>> _read = key => inner.GetAsync(key, CancellationToken.None);
    private readonly Func<string, Task<byte[]?>> _readInline = key => RunInline(() => inner.Get(key));

    /// <summary>The read of the marker that applies to all entries. HybridCache starts it once, and ignores it until it's done.</summary>
    private Task _wildcard = Task.CompletedTask;

    /// <summary>Completes when that read has been handed to the inner cache. Without this class, it precedes all other reads.</summary>
    private Task _wildcardStarted = Task.CompletedTask;

    public RedisCache Inner => inner;

    public KeyRules Keys => keys;

    public bool OwnsInner { get; set; }

    /// <summary>Gets or sets whether the caller announces its updates, as <see cref="ResilientHybridCache"/> does.</summary>
    public bool KnowsUpdates { get; set; }

    byte[]? IDistributedCache.Get(string key) => keys.IsDisposable(key)
        ? guard.ReadAsync(key, CanRunInline() ? _readInline : _read, isLookup: true, default).GetAwaiter().GetResult()
        : Plain(() => inner.Get(key));

    public new Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        keys.IsDisposable(key) ? guard.ReadAsync(key, _wildcard.IsCompleted ? _read : ReadWithWildcardAsync, isLookup: true, token)
        : GetPlainAsync(key, token);

    bool IBufferDistributedCache.TryGet(string key, IBufferWriter<byte> destination) =>
        TryCopy(((IDistributedCache)this).Get(key), destination);

    async ValueTask<bool> IBufferDistributedCache.TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token) =>
        TryCopy(await GetAsync(key, token).ConfigureAwait(false), destination);

    void IDistributedCache.Set(string key, byte[] value, DistributedCacheEntryOptions options)
    {
        if (keys.IsDisposable(key))
        {
            WriteAsync(key, value, options, isInline: CanRunInline(), default).GetAwaiter().GetResult();
        }
        else
        {
            Plain(WithoutResult(() => inner.Set(key, value, options)));
        }
    }

    void IBufferDistributedCache.Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) =>
        ((IDistributedCache)this).Set(key, value.ToArray(), options);

    public new Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default) =>
        keys.IsDisposable(key) ? WriteAsync(key, value, options, isInline: false, token)
        : key is not null && KeyRules.IsMarker(key) && keys.IsDisposable(key[KeyRules.MarkerPrefix.Length..])
            ? RemoveTagAsync(key, [.. value], options, token)
        : PlainAsync(() => inner.SetAsync(key!, value, options, token));

    ValueTask IBufferDistributedCache.SetAsync(
        string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token) =>
        new(SetAsync(key, value.ToArray(), options, token));

    void IDistributedCache.Remove(string key)
    {
        if (keys.IsDisposable(key))
        {
            var send = CanRunInline() ? () => RunInline(() => inner.Remove(key)) : Deletion(key).Replay;
            guard.InvalidateAsync(send, Deletion(key), default).GetAwaiter().GetResult();
        }
        else
        {
            Plain(WithoutResult(() => inner.Remove(key)));
        }
    }

    Task IDistributedCache.RemoveAsync(string key, CancellationToken token) => keys.IsDisposable(key) && Deletion(key) is var deletion
        ? guard.InvalidateAsync(deletion.Replay, deletion, token)
        : PlainAsync(() => inner.RemoveAsync(key, token));

    void IDistributedCache.Refresh(string key)
    {
        if (keys.IsDisposable(key))
        {
            guard.ReadAsync(key, CanRunInline() ? _ => RunInline(() => inner.Refresh(key)) : SendRefreshAsync, isLookup: false, default)
                .GetAwaiter().GetResult();
        }
        else
        {
            Plain(WithoutResult(() => inner.Refresh(key)));
        }
    }

    Task IDistributedCache.RefreshAsync(string key, CancellationToken token) => keys.IsDisposable(key)
        ? guard.ReadAsync(key, SendRefreshAsync, isLookup: false, token)
        : PlainAsync(() => inner.RefreshAsync(key, token));

    void IDisposable.Dispose()
    {
        Dispose();
        (OwnsInner ? inner : null)?.Dispose();
    }

    private static bool TryCopy(byte[]? value, IBufferWriter<byte> destination)
    {
        destination.Write(value);
        return value is not null;
    }

    private static Func<byte[]?> WithoutResult(Action call) => () =>
    {
        call();
        return null;
    };

    private static Task<byte[]?> RunInline(Action call) => RunInline(WithoutResult(call));

    private static Task<byte[]?> RunInline(Func<byte[]?> call)
    {
        try
        {
            return Task.FromResult(call());
        }
        catch (Exception exception)
        {
            _hasThreadFailed = true;
            return Task.FromException<byte[]?>(exception);
        }
    }

    /// <summary>Returns whether a synchronous call can run on the caller's thread, where only the client's timeout applies.</summary>
    private bool CanRunInline() => !_hasThreadFailed && guard.Connection.IsCreated();

    /// <summary>Makes a synchronous call for an undeclared key, which never fails fast.</summary>
    private byte[]? Plain(Func<byte[]?> call)
    {
        guard.Connection.WaitOutFailFastAsync().GetAwaiter().GetResult();
        try
        {
            return call();
        }
        catch (Exception exception) when (exception.IsUnlabeledDisconnection())
        {
            throw new RedisConnectionException(ConnectionFailureType.SocketClosed, "The connection to Redis was lost.", exception);
        }
    }

    private async Task PlainAsync(Func<Task> call)
    {
        await guard.Connection.WaitOutFailFastAsync().ConfigureAwait(false);
        await call().ConfigureAwait(false);
    }

    /// <summary>Reads an undeclared key or a tag marker. The result is always Redis's own.</summary>
    private Task<byte[]?> GetPlainAsync(string key, CancellationToken token)
    {
        if (key is null || !KeyRules.IsMarker(key) || !keys.DeclaresAnything)
        {
            return ReadAsync(_wildcardStarted);
        }

        // HybridCache reads markers for disposable entries too, so that must not block while the client first connects.
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var read = guard.Connection.Start(_ =>
        {
            var pending = ReadAsync(Task.CompletedTask);
            started.SetResult();
            return pending;
        }, key);
        (_wildcard, _wildcardStarted) = key == KeyRules.MarkerPrefix + "*" ? (read, started.Task) : (_wildcard, _wildcardStarted);
        return read;

        async Task<byte[]?> ReadAsync(Task after)
        {
            await after.ConfigureAwait(false);
            await guard.Connection.WaitOutFailFastAsync().ConfigureAwait(false);
            return await inner.GetAsync(key!, token).ConfigureAwait(false);
        }
    }

    private async Task<byte[]?> SendRefreshAsync(string key)
    {
        await inner.RefreshAsync(key, CancellationToken.None).ConfigureAwait(false);
        return null;
    }

    private async Task<byte[]?> ReadWithWildcardAsync(string key)
    {
        await _wildcard.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await _read(key).ConfigureAwait(false);
    }

    private Task WriteAsync(string key, byte[] value, DistributedCacheEntryOptions options, bool isInline, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(value);
        ArgumentNullException.ThrowIfNull(options);
        var update = ResilientHybridCache.FindUpdate(key);
        var miss = guard.Misses.Take(key);
        var isFill = miss is not null && update is null;

        // Copy the value if the write can outlive this call.
        var bytes = isFill || guard.Defers || token.CanBeCanceled ? [.. value] : value;
        Func<Task> write = isInline
            ? () => RunInline(() => inner.Set(key, bytes, options))
            : () => inner.SetAsync(key, bytes, options, CancellationToken.None);
        if (isFill)
        {
            return guard.FillAsync(key, miss, write, _ => Compare(key, bytes), hasTags: false, token);
        }

        var result = guard.UpdateAsync(write, Deletion(key), token);
        update?.Result = result;
        return result;
    }

    /// <summary>Deletes the stored value later if it differs from an unwritten fill, because that fill might have been an update.</summary>
    private void Compare(string key, byte[] value)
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

    /// <summary>Writes the marker of a HybridCache tag. A replay has the original time, and never replaces a later one.</summary>
    private Task RemoveTagAsync(string key, byte[] marker, DistributedCacheEntryOptions options, CancellationToken token)
    {
        return guard.InvalidateAsync(SendAsync, new(key, ReplayAsync), token);

        Task SendAsync() => inner.SetAsync(key, marker, options, CancellationToken.None);

        async Task ReplayAsync()
        {
            var stored = await _read(key).ConfigureAwait(false);
            if (GetTime(stored) > GetTime(marker))
            {
                return;
            }

            // RedisCache has no conditional write, so this writes its format directly.
            var (database, name) = guard.Connection.Locate(key);
            var transaction = database.CreateTransaction();
            transaction.AddCondition(stored is null ? Condition.HashNotExists(name, "data") : Condition.HashEqual(name, "data", stored));
            var write = Task.WhenAll(
                transaction.HashSetAsync(name, [new("absexp", -1), new("sldexp", -1), new("data", marker)]),
                transaction.KeyExpireAsync(name, options.AbsoluteExpirationRelativeToNow));

            // The write is canceled if the marker has changed, and the replay is then repeated.
            await Task.WhenAll(transaction.ExecuteAsync(), write).ConfigureAwait(false);
        }

        static long GetTime(byte[]? value) => BinaryPrimitives.TryReadInt64LittleEndian(value, out var ticks) ? ticks : 0;
    }

    private Invalidation Deletion(string key) => new(key, () => inner.RemoveAsync(key, CancellationToken.None));
}

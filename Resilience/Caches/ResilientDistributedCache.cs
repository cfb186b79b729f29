using System.Buffers;
using Microsoft.Extensions.Caching.Distributed;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Guards the keys of a Redis distributed cache that are known to be cache entries. All other keys pass through.</summary>
/// <remarks>A guarded operation can outlive its call, so it never uses the caller's buffers or cancellation token.</remarks>
internal class ResilientDistributedCache(IDistributedCache inner, CacheGuard guard, Predicate<string> isGuarded, IDisposable? owned)
    : IBufferDistributedCache, IDisposable
{
    private readonly Func<string, Task<byte[]?>> _read = key => inner.GetAsync(key, CancellationToken.None);
    private readonly Func<string, Task<byte[]?>> _readBlocking = new SynchronousReads(inner, TimeProvider.System).Start;

    public IDistributedCache Inner => inner;

    protected CacheGuard Guard => guard;

    public byte[]? Get(string key) => IsGuarded(key)
        ? guard.ReadAsync(key, _readBlocking, Caller.Blocking).GetAwaiter().GetResult()
        : inner.Get(key);

    public virtual Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        IsGuarded(key) ? guard.ReadAsync(key, _read, token) : inner.GetAsync(key, token);

    public bool TryGet(string key, IBufferWriter<byte> destination) => !IsGuarded(key) && inner is IBufferDistributedCache buffered
        ? buffered.TryGet(key, destination)
        : TryCopy(Get(key), destination);

    public async ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default) =>
        !IsGuarded(key) && inner is IBufferDistributedCache buffered
            ? await buffered.TryGetAsync(key, destination, token).ConfigureAwait(false)
            : TryCopy(await GetAsync(key, token).ConfigureAwait(false), destination);

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => Set(key, new ReadOnlySequence<byte>(value), options);

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (!IsGuarded(key) && inner is IBufferDistributedCache buffered)
        {
            buffered.Set(key, value, options);
            return;
        }

        var copy = value.ToArray();
        Run(key, () => inner.Set(key, copy, options), write => guard.WriteAsync(write, Deletion(key), Caller.Blocking));
    }

    public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default) =>
        IsGuarded(key) ? WriteAsync(key, new ReadOnlySequence<byte>(value), options, token) : inner.SetAsync(key, value, options, token);

    public ValueTask SetAsync(
        string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token = default) =>
        IsGuarded(key) ? new(WriteAsync(key, value, options, token))
        : inner is IBufferDistributedCache buffered ? buffered.SetAsync(key, value, options, token)
        : new(inner.SetAsync(key, value.ToArray(), options, token));

    public void Remove(string key) =>
        Run(key, () => inner.Remove(key), send => guard.InvalidateAsync(send, Deletion(key), Caller.Blocking));

    public Task RemoveAsync(string key, CancellationToken token = default) => IsGuarded(key) && Deletion(key) is var deletion
        ? guard.InvalidateAsync(deletion.Replay, deletion, token)
        : inner.RemoveAsync(key, token);

    public void Refresh(string key) =>
        Run(key, () => inner.Refresh(key), send => guard.ReadAsync(key, _ => AsReadAsync(send()), Caller.Blocking));

    public Task RefreshAsync(string key, CancellationToken token = default) => IsGuarded(key)
        ? guard.ReadAsync(key, _ => AsReadAsync(inner.RefreshAsync(key, CancellationToken.None)), token)
        : inner.RefreshAsync(key, token);

    public void Dispose() => owned?.Dispose();

    protected virtual Task WriteAsync(
        string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(options);
        var copy = new ArraySegment<byte>(ArrayPool<byte>.Shared.Rent((int)value.Length), 0, (int)value.Length);
        value.CopyTo(copy.AsSpan());
        return guard.WriteAsync(SendAsync, Deletion(key), token);

        // After a failure, the client might still be using the buffer, so it isn't returned.
        async Task SendAsync()
        {
            await (inner is IBufferDistributedCache buffered
                ? buffered.SetAsync(key, new ReadOnlySequence<byte>(copy), options, CancellationToken.None).AsTask()
                : inner.SetAsync(key, copy.ToArray(), options, CancellationToken.None)).ConfigureAwait(false);
            ArrayPool<byte>.Shared.Return(copy.Array!);
        }
    }

    private static bool TryCopy(byte[]? value, IBufferWriter<byte> destination)
    {
        if (value is not null)
        {
            destination.Write(value);
        }

        return value is not null;
    }

    private static async Task<byte[]?> AsReadAsync(Task refresh)
    {
        await refresh.ConfigureAwait(false);
        return null;
    }

    private bool IsGuarded(string key) => isGuarded(key ?? throw new ArgumentNullException(nameof(key)));

    private Invalidation Deletion(string key) => new(key, () => inner.RemoveAsync(key, CancellationToken.None));

    /// <summary>Makes a synchronous call, through the guard if the key is guarded.</summary>
    private void Run(string key, Action call, Func<Func<Task>, Task> guarded)
    {
        if (IsGuarded(key))
        {
            guarded(() => BlockingCalls.Factory.StartNew(call)).GetAwaiter().GetResult();
        }
        else
        {
            call();
        }
    }
}

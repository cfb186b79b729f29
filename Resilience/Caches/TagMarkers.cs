using System.Buffers.Binary;
using Microsoft.Extensions.Caching.Distributed;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Reads and writes HybridCache's tag markers. A marker is a key that holds the time at which a tag was last removed.</summary>
internal sealed class TagMarkers(IDistributedCache cache, CacheGuard guard)
{
    private const string Prefix = "__MSFT_HCT__";

    /// <summary>Gets the read of the marker for "*", which applies to all entries. HybridCache ignores it until it completes.</summary>
    public Task WildcardRead { get; private set; } = Task.CompletedTask;

    /// <summary>Gets a task that completes when <see cref="WildcardRead"/> has started. Reads of entries must not overtake it.</summary>
    public Task WildcardStarted { get; private set; } = Task.CompletedTask;

    /// <summary>Returns the tag that a marker belongs to, or null if the key isn't a marker.</summary>
    public static string? GetTag(string? key) => key?.StartsWith(Prefix, StringComparison.Ordinal) is true ? key[Prefix.Length..] : null;

    /// <summary>Starts a read of a marker, without blocking the caller while the client first connects.</summary>
    public Task<byte[]?> ReadAsync(string key, Func<Task<byte[]?>> read)
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var result = guard.Connection.Start(Start, key);
        if (GetTag(key) == "*")
        {
            (WildcardRead, WildcardStarted) = (result, started.Task);
        }

        return result;

        Task<byte[]?> Start(string _)
        {
            var pending = read();
            started.SetResult();
            return pending;
        }
    }

    /// <summary>Writes a marker. If that fails, it's written again later with its original time.</summary>
    public Task WriteAsync(string key, byte[] marker, DistributedCacheEntryOptions options, CancellationToken token) =>
        guard.InvalidateAsync(() => cache.SetAsync(key, marker, options), new(key, () => ReplayAsync(key, marker, options)), token);

    private static long GetTime(byte[]? marker) => BinaryPrimitives.TryReadInt64LittleEndian(marker, out var ticks) ? ticks : 0;

    /// <summary>Writes a marker unless Redis has a later one. Replacing a later marker would make removed entries valid again.</summary>
    private async Task ReplayAsync(string key, byte[] marker, DistributedCacheEntryOptions options)
    {
        var stored = await cache.GetAsync(key).ConfigureAwait(false);
        if (GetTime(stored) > GetTime(marker))
        {
            return;
        }

        // RedisCache has no conditional write, so write its hash fields directly.
        var (database, name) = guard.Connection.Locate(key);
        var transaction = database.CreateTransaction();
        transaction.AddCondition(stored is null ? Condition.HashNotExists(name, "data") : Condition.HashEqual(name, "data", stored));
        var write = Task.WhenAll(
            transaction.HashSetAsync(name, [new("absexp", -1), new("sldexp", -1), new("data", marker)]),
            transaction.KeyExpireAsync(name, options.AbsoluteExpirationRelativeToNow));

        // If the marker has changed since it was read, the write is canceled, and the replayer tries again.
        await Task.WhenAll(transaction.ExecuteAsync(), write).ConfigureAwait(false);
    }
}

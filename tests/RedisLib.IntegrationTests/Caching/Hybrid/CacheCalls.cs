using Microsoft.Extensions.Caching.Hybrid;
using TestServers;

namespace RedisLib.IntegrationTests.Caching.Hybrid;

internal static class CacheCalls
{
    public static Task<T> GetAsync<T>(this HybridCache cache, string key, T computed, HybridCacheEntryFlags? flags = null) =>
        cache.GetOrCreateAsync(key, _ => ValueTask.FromResult(computed), new() { Flags = flags }, [key]).AsTask();

    public static Task<string?> PeekAsync(this HybridCache cache, string key, HybridCacheEntryFlags flags = default) =>
        cache.GetAsync<string?>(key, "computed against the flag", flags | HybridCacheEntryFlags.DisableUnderlyingData);

    /// <summary>
    /// Reads a key until its value is served from local memory, which is detected by two reads returning the same string instance.
    /// </summary>
    public static Task WarmAsync(this HybridCache cache, string key, string value) => Eventually.Is(async () =>
        await cache.PeekAsync(key) is var first && first == value && ReferenceEquals(first, await cache.PeekAsync(key)));

    /// <summary>
    /// Starts a <c>GetOrCreateAsync</c> call whose factory waits until the test supplies a result. The entry is tagged with its key.
    /// </summary>
    public static async Task<(Task<string> Call, TaskCompletionSource<string> Result)> BeginAsync(
        this HybridCache cache, string key, HybridCacheEntryFlags? flags = null)
    {
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var result = new TaskCompletionSource<string>();
        var call = cache.GetOrCreateAsync(key, ComputeAsync, new() { Flags = flags }, [key]).AsTask();
        Assert.Same(begun.Task, await Task.WhenAny(begun.Task, call));
        return (call, result);

        ValueTask<string> ComputeAsync(CancellationToken token)
        {
            begun.SetResult();
            return new(result.Task);
        }
    }
}

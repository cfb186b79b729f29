using System.Diagnostics;
using RedisTopologies.Resilience.Connections;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Reports the state of the server that a cache uses for a key.</summary>
/// <param name="getDatabase">Returns the cache's database, or null until the app's first call has created its multiplexer.</param>
/// <param name="keyPrefix">The text that the cache puts before each key.</param>
/// <param name="host">The host that watches the multiplexer, if any.</param>
internal sealed class CacheConnection(Func<IDatabase?> getDatabase, string? keyPrefix, ConnectionHost? host)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private volatile Client? _client;
    private Task _firstCall = Task.CompletedTask;
    private long _firstCallAt;

    /// <summary>Returns whether the cache has created its multiplexer.</summary>
    public bool IsCreated() => FindClient() is not null;

    /// <summary>Returns whether disposable entries are skipping any server because it's slow or unavailable.</summary>
    public bool HasBypass() => FindClient()?.Watchdog?.HasBypass is true;

    /// <summary>Returns the cache's database and the Redis key for a cache key. Call it only after the multiplexer is created.</summary>
    public (IDatabase Database, RedisKey Key) Locate(string key) => (FindClient()!.Database, keyPrefix + key);

    /// <summary>Starts a call. Until the multiplexer exists, the call runs on another thread, because connecting can block.</summary>
    public Task Start(Func<Task> call) => IsCreated() ? call() : Detach(call);

    /// <inheritdoc cref="Start(Func{Task})"/>
    public Task<byte[]?> Start(Func<string, Task<byte[]?>> read, string key) => IsCreated() ? read(key) : DetachAsync(read, key);

    /// <summary>Returns whether to skip Redis for a key, because its server is bypassed or the first connection is too slow.</summary>
    public bool IsBypassed(string key, TimeSpan timeout) => IsCreated()
        ? HasBypass() && IsRedisKeyBypassed(keyPrefix + key)
        : !_firstCall.IsCompleted && Stopwatch.GetElapsedTime(_firstCallAt) > timeout;

    /// <summary>Returns whether the server that owns a Redis key is bypassed. The key must include the cache's prefix.</summary>
    public bool IsRedisKeyBypassed(string key) => FindClient()?.Watchdog is { HasBypass: true } watchdog && watchdog.IsBypassed(key);

    /// <summary>Returns whether a slow command's server is still sending replies, which means that it's busy but available.</summary>
    public bool IsReceiving(string key, long startedAt, TimeSpan period) =>
        FindClient()?.Watchdog?.IsReceiving(keyPrefix + key, startedAt, period) is true;

    /// <summary>Waits until the client accepts commands again, for at most the command timeout. It waits only with FailFast.</summary>
    public async Task WaitWhileFailingFastAsync()
    {
        for (var waited = TimeSpan.Zero; FindClient()?.Watchdog is { FailsFast: true } watchdog && waited < watchdog.CommandTimeout;)
        {
            await Task.Delay(PollInterval).ConfigureAwait(false);
            waited += PollInterval;
        }
    }

    private Task Detach(Func<Task> call)
    {
        // Only the first call blocks and needs its own thread. The others wait for it asynchronously.
        if (!_firstCall.IsCompleted)
        {
            return Task.Run(call);
        }

        _firstCallAt = Stopwatch.GetTimestamp();
        return _firstCall = Task.Factory.StartNew(call, default, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();
    }

    private async Task<byte[]?> DetachAsync(Func<string, Task<byte[]?>> read, string key)
    {
        byte[]? value = null;
        await Detach(async () => value = await read(key).ConfigureAwait(false)).ConfigureAwait(false);
        return value;
    }

    /// <summary>Returns the cache's current client, and starts its watchdog if necessary. Returns null if it has none yet.</summary>
    private Client? FindClient() => _client is { Watchdog: not { IsStopped: true } } known ? known
        : getDatabase() is { } database ? _client = new(database, host?.Watch(database.Multiplexer))
        : null;

    private sealed record Client(IDatabase Database, Watchdog? Watchdog);
}

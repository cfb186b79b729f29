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

    /// <summary>Returns whether the cache has its multiplexer.</summary>
    public bool IsCreated() => FindClient() is not null;

    /// <summary>Returns whether any server is bypassed.</summary>
    public bool HasBypass() => FindClient()?.Watchdog?.HasBypass is true;

    /// <summary>Returns the cache's database, and the name of a key in it. The cache must have its multiplexer.</summary>
    public (IDatabase Database, RedisKey Key) Locate(string key) => (FindClient()!.Database, keyPrefix + key);

    /// <summary>Starts a call. Creating the multiplexer can block, so calls run on other threads until that's done.</summary>
    public Task Start(Func<Task> call) => IsCreated() ? call() : Detach(call);

    /// <inheritdoc cref="Start(Func{Task})"/>
    public Task<byte[]?> Start(Func<string, Task<byte[]?>> read, string key) => IsCreated() ? read(key) : DetachAsync(read, key);

    /// <summary>Returns whether a key's server is bypassed, or the first connection has already taken longer than a timeout.</summary>
    public bool IsBypassed(string key, TimeSpan timeout) => IsCreated()
        ? HasBypass() && IsRedisKeyBypassed(keyPrefix + key)
        : !_firstCall.IsCompleted && Stopwatch.GetElapsedTime(_firstCallAt) > timeout;

    /// <summary>Returns whether the server of a key that already has its prefix is bypassed.</summary>
    public bool IsRedisKeyBypassed(string key) => FindClient()?.Watchdog is { HasBypass: true } watchdog && watchdog.IsBypassed(key);

    /// <summary>Returns whether replies are arriving from a key's server, which means that a late one is only queued.</summary>
    public bool IsReceiving(string key, TimeSpan period) => FindClient()?.Watchdog?.IsReceiving(keyPrefix + key, period) is true;

    /// <summary>Waits while the client fails fast, for as long as the client would otherwise have queued a command.</summary>
    public async Task WaitOutFailFastAsync()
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

    /// <summary>Returns the cache's client, and has it watched. RedisCache can replace a multiplexer that keeps failing.</summary>
    private Client? FindClient() => _client is { Watchdog: not { IsStopped: true } } known ? known
        : getDatabase() is { } database ? _client = new(database, host?.Watch(database.Multiplexer))
        : null;

    private sealed record Client(IDatabase Database, Watchdog? Watchdog);
}

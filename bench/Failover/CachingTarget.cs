using RedisLib;

namespace Failover;

/// <summary>Four connections with near caches. All of them read each key, and each write also sets a key that they have cached.</summary>
internal sealed class CachingTarget(RedisOptions options) : ITarget, IAsyncDisposable
{
    private readonly IRedisConnection[] _clients =
        [.. Enumerable.Range(0, 4).Select(_ => RedisConnection.Create(options with { NearCache = new() }))];

    private string? _lastRead;

    public async ValueTask<string> WriteAsync(string key, string value)
    {
        var writer = new LibraryTarget(_clients[0]);
        var writing = writer.WriteAsync(key, value).AsTask();

        // The value of a key that the load reads is its name.
        await Task.WhenAll(writing, _lastRead is { } cached ? writer.WriteAsync(cached, cached).AsTask() : Task.CompletedTask);
        return await writing;
    }

    /// <summary>Returns the value if all connections agree on it.</summary>
    public async ValueTask<string?> ReadAsync(string key)
    {
        var values = await Task.WhenAll(_clients.Select(async client => (await client.ReadAsync(key)).Text));
        _lastRead = key;
        return values.Distinct().Count() == 1 ? values[0] : null;
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));
}

using RedisLib;

namespace Failover;

/// <summary>
/// Sends the benchmark load through four connections with near caches. Every connection performs each read, and each write also updates a
/// cached key.
/// </summary>
internal sealed class CachingTarget(RedisOptions options) : ITarget, IAsyncDisposable
{
    private readonly IRedisConnection[] _clients =
        [.. Enumerable.Range(0, 4).Select(_ => RedisConnection.Create(options with { NearCache = new() }))];

    private string? _lastRead;

    public async ValueTask<string> WriteAsync(string key, string value)
    {
        var writer = new LibraryTarget(_clients[0]);
        var writing = writer.WriteAsync(key, value).AsTask();

        // The load expects each key that it reads to have its own name as its value.
        await Task.WhenAll(writing, _lastRead is { } cached ? writer.WriteAsync(cached, cached).AsTask() : Task.CompletedTask);
        return await writing;
    }

    /// <summary>Reads a key on all connections and returns the value, or <see langword="null"/> if the results differ.</summary>
    public async ValueTask<string?> ReadAsync(string key)
    {
        var values = await Task.WhenAll(_clients.Select(async client => (await client.ReadAsync(key)).Text));
        _lastRead = key;
        return values.Distinct().Count() == 1 ? values[0] : null;
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));
}

using System.Collections.Concurrent;
using RedisLib;

namespace ApiService.NearCache;

/// <summary>
/// Holds a separate connection to each topology with the near cache enabled. Each connection is created on first use and serves only the
/// near cache endpoint.
/// </summary>
internal sealed class CachingConnections(IConfiguration configuration, ILoggerFactory loggers) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<IRedisConnection>> _byName = new();

    public IRedisConnection Get(string name) => _byName.GetOrAdd(name, key => new(() => Connect(key))).Value;

    public async ValueTask DisposeAsync()
    {
        foreach (var connection in _byName.Values.Where(connection => connection.IsValueCreated))
        {
            await connection.Value.DisposeAsync();
        }
    }

    private IRedisConnection Connect(string name)
    {
        var options = RedisSettings.Read(configuration, name);
        return RedisConnection.Create(options with { NearCache = options.NearCache ?? new() }, loggers);
    }
}

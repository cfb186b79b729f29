using System.Text;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RedisLib;

namespace Failover;

/// <summary>
/// Sends the benchmark load through <c>IDistributedCache</c>, using either RedisLib or Microsoft.Extensions.Caching.StackExchangeRedis.
/// </summary>
internal sealed class CacheTarget : ITarget, IAsyncDisposable
{
    private static readonly DistributedCacheEntryOptions Options = new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromHours(1) };

    private readonly ServiceProvider _services;
    private readonly IDistributedCache _cache;

    public CacheTarget(RedisMode mode, Client client, string connectionString)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        if (client == Client.RedisLib)
        {
            builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
            {
                ["ConnectionStrings:cache"] = connectionString,
                ["CACHE_MODE"] = mode.ToString(),
            });
            builder.AddRedisDistributedCache("cache");
        }
        else
        {
            builder.Services.AddStackExchangeRedisCache(options => options.Configuration = connectionString);
        }

        _services = builder.Services.BuildServiceProvider();
        _cache = _services.GetRequiredService<IDistributedCache>();
    }

    /// <summary>Writes a cache entry.</summary>
    /// <returns>An empty string, because the cache API doesn't report which node served the write.</returns>
    public async ValueTask<string> WriteAsync(string key, string value)
    {
        await _cache.SetAsync(key, Encoding.UTF8.GetBytes(value), Options);
        return "";
    }

    public async ValueTask<string?> ReadAsync(string key) =>
        await _cache.GetAsync(key) is { } value ? Encoding.UTF8.GetString(value) : null;

    public ValueTask DisposeAsync() => _services.DisposeAsync();
}

using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RedisLib.Caching;
using RedisLib.Locks;

namespace RedisLib.Tests.Options;

/// <summary>
/// Tests the services that <see cref="RedisHostApplicationBuilderExtensions"/> registers. No server is listening on the configured
/// endpoints.
/// </summary>
public sealed class ApplicationPartsTests
{
    [Fact]
    public async Task All_parts_are_there_with_one_connection_and_one_health_check()
    {
        var builder = Application();
        builder.AddRedisDistributedCache("cache").AddRedisOutputCache("cache").AddRedisLocks("cache");
        await using var services = builder.Services.BuildServiceProvider();

        Assert.IsType<RedisDistributedCache>(services.GetRequiredService<IDistributedCache>());
        Assert.IsType<RedisOutputCacheStore>(services.GetRequiredService<IOutputCacheStore>());
        Assert.NotNull(services.GetRequiredService<RedisLocks>());
        Assert.Single(services.GetKeyedServices<IRedisConnection>("cache"));
        Assert.Equal("RedisLib_cache", Assert.Single(services.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations).Name);
    }

    [Fact]
    public async Task They_use_the_applications_own_connection_of_that_name()
    {
        var builder = Application();
        builder.Services.AddRedisService(builder.Configuration, "cache");
        builder.AddRedisDistributedCache("cache").AddRedisLocks("other");
        await using var services = builder.Services.BuildServiceProvider();

        Assert.Same(services.GetRequiredService<IRedisConnection>(), services.GetRequiredKeyedService<IRedisConnection>("cache"));
        Assert.NotSame(services.GetRequiredService<IRedisConnection>(), services.GetRequiredKeyedService<IRedisConnection>("other"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task They_use_the_applications_own_keyed_connection_whichever_is_registered_first(bool isOwnFirst)
    {
        var builder = Application();
        if (isOwnFirst)
        {
            builder.Services.AddKeyedRedisService("cache", builder.Configuration);
        }

        builder.AddRedisDistributedCache("cache");
        if (!isOwnFirst)
        {
            builder.Services.AddKeyedRedisService("cache", builder.Configuration);
        }

        await using var services = builder.Services.BuildServiceProvider();

        Assert.Same(services.GetRequiredKeyedService<IRedisConnection>("cache"), services.GetKeyedServices<IRedisConnection>("cache").Last());
    }

    [Fact]
    public void A_missing_connection_string_is_named_at_registration() =>
        Assert.Equal("ConnectionStrings:nothing", Assert.Throws<RedisConfigurationException>(() => Application().AddRedisDistributedCache("nothing")).Setting);

    private static HostApplicationBuilder Application()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["ConnectionStrings:cache"] = "127.0.0.1:1",
            ["ConnectionStrings:other"] = "127.0.0.1:1",
            ["CACHE_MODE"] = "master-replica",
            ["OTHER_MODE"] = "raft",
        });
        return builder;
    }
}

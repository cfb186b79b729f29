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
public sealed class ServiceRegistrationTests
{
    [Fact]
    public async Task All_services_share_one_connection_and_one_health_check()
    {
        var builder = CreateBuilder();
        builder.AddRedisDistributedCache("cache").AddRedisOutputCache("cache").AddRedisLocks("cache");
        await using var services = builder.Services.BuildServiceProvider();

        Assert.IsType<RedisDistributedCache>(services.GetRequiredService<IDistributedCache>());
        Assert.IsType<RedisOutputCacheStore>(services.GetRequiredService<IOutputCacheStore>());
        Assert.NotNull(services.GetRequiredService<RedisLocks>());
        Assert.Single(services.GetKeyedServices<IRedisConnection>("cache"));
        Assert.Equal(
            "RedisLib_cache", Assert.Single(services.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations).Name);
    }

    [Fact]
    public async Task Services_reuse_the_apps_connection_with_the_same_name()
    {
        var builder = CreateBuilder();
        builder.Services.AddRedisService(builder.Configuration, "cache");
        builder.AddRedisDistributedCache("cache").AddRedisLocks("other");
        await using var services = builder.Services.BuildServiceProvider();

        Assert.Same(services.GetRequiredService<IRedisConnection>(), services.GetRequiredKeyedService<IRedisConnection>("cache"));
        Assert.NotSame(services.GetRequiredService<IRedisConnection>(), services.GetRequiredKeyedService<IRedisConnection>("other"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Services_reuse_the_apps_keyed_connection_regardless_of_registration_order(bool isOwnFirst)
    {
        var builder = CreateBuilder();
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

        Assert.Same(
            services.GetRequiredKeyedService<IRedisConnection>("cache"), services.GetKeyedServices<IRedisConnection>("cache").Last());
    }

    [Fact]
    public void A_missing_connection_string_is_reported_at_registration() =>
        Assert.Equal(
            "ConnectionStrings:nothing",
            Assert.Throws<RedisConfigurationException>(() => CreateBuilder().AddRedisDistributedCache("nothing")).Setting);

    private static HostApplicationBuilder CreateBuilder()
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

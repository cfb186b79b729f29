using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RedisTopologies.Resilience.Connections;
using StackExchange.Redis;
using StackExchange.Redis.Configuration;

namespace Resilience.Tests.Connections;

public sealed class DefaultsTests
{
    // These tests only parse the host names. They never resolve a client.
    [Theory]
    [InlineData("example.redis.cache.windows.net:6380")]
    [InlineData("example.westus.redis.azure.net:10000")]
    [InlineData("example.cloud.redislabs.com:12000")]
    public void Cloud_defaults_are_preserved(string address)
    {
        using var host = ClientApp.CreateBuilder(address).Build();
        foreach (var options in new[] { Resolve(address), ConfigurationOptions.Parse(address) })
        {
            var original = MultiplexerDiscovery.GetOriginal(options.EndPoints);
            Assert.IsType(original.GetType(), options.Defaults, exactMatch: false);
            Assert.Equal(original.GetDefaultSsl(options.EndPoints), options.Ssl);
            Assert.Equal(original.GetSslHostFromEndpoints(options.EndPoints), options.Defaults.GetSslHostFromEndpoints(options.EndPoints));
            Assert.True(original.AbortOnConnectFail || !options.AbortOnConnectFail);
            Assert.All(
                typeof(DefaultOptionsProvider).GetProperties()
                    .Where(property => property.Name != "AbortOnConnectFail"),
                property => Assert.Equal(property.GetValue(original), property.GetValue(options.Defaults)));
        }
    }

    [Fact]
    public void Only_Aspire_clients_tolerate_a_failed_first_connection()
    {
        var builder = ClientApp.CreateBuilder("localhost");
        builder.AddRedisClient("redis");
        using var early = builder.Services.BuildServiceProvider();

        Assert.False(early.GetRequiredService<IOptions<ConfigurationOptions>>().Value.AbortOnConnectFail);
        Assert.False(Resolve("localhost").AbortOnConnectFail);
        Assert.True(ConfigurationOptions.Parse("localhost").AbortOnConnectFail);
    }

    [Fact]
    public void Explicit_settings_are_preserved()
    {
        var retry = new LinearRetry(9000);

        var options = Resolve("localhost,abortConnect=true,syncTimeout=7000", options =>
            (options.ReconnectRetryPolicy, options.BacklogPolicy) = (retry, BacklogPolicy.FailFast));

        Assert.Equal((true, 7000, BacklogPolicy.FailFast), (options.AbortOnConnectFail, options.AsyncTimeout, options.BacklogPolicy));
        Assert.Same(retry, options.ReconnectRetryPolicy);
    }

    [Fact]
    public void The_settings_of_a_custom_provider_are_preserved()
    {
        var custom = new CustomProvider();

        var options = Resolve("localhost", options => options.Defaults = custom);

        Assert.All(
            typeof(DefaultOptionsProvider).GetProperties(),
            property => Assert.Equal(property.GetValue(custom), property.GetValue(options.Defaults)));
    }

    private static ConfigurationOptions Resolve(string connection, Action<ConfigurationOptions>? configure = null)
    {
        var builder = ClientApp.CreateBuilder(connection);
        builder.AddRedisClient("redis", configureOptions: configure);
        using var host = builder.Build();
        return host.Services.GetRequiredService<IOptions<ConfigurationOptions>>().Value;
    }

    private sealed class CustomProvider : DefaultOptionsProvider
    {
        public override TimeSpan HeartbeatInterval => TimeSpan.FromSeconds(3);

        public override TimeSpan SyncTimeout => TimeSpan.FromSeconds(30);

        public override BacklogPolicy BacklogPolicy => BacklogPolicy.FailFast;

        public override IReconnectRetryPolicy ReconnectRetryPolicy { get; } = new LinearRetry(9000);

        protected override string GetDefaultClientName() => "custom";
    }
}

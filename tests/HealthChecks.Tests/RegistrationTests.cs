using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using TestServers;

namespace HealthChecks.Tests;

public sealed class RegistrationTests
{
    /// <summary>This project doesn't reference the client itself, and Aspire's integration asks for version 2.13.</summary>
    [Fact]
    public void The_package_installs_a_client_that_neither_mixes_up_replies_nor_misses_failovers()
    {
        var client = FileVersionInfo.GetVersionInfo(typeof(StackExchange.Redis.RedisKey).Assembly.Location);

        Assert.True(new Version(client.FileMajorPart, client.FileMinorPart) >= new Version(3, 4), client.FileVersion);
    }

    [Theory]
    [InlineData("never", HealthStatus.Unhealthy)]
    [InlineData("first", HealthStatus.Healthy)]
    [InlineData("last", HealthStatus.Healthy)]
    public async Task A_dead_node_fails_the_checks_only_if_they_are_not_replaced(string replaced, HealthStatus expected)
    {
        await using var primary = await RedisProcess.StartAsync();
        using var app = ClientApp.Create($"{primary.Endpoint},127.0.0.1:{FreePorts.Next()},connectTimeout=1000", builder =>
        {
            _ = replaced == "first" ? builder.Services.AddRedisPrimaryHealthChecks() : null;
            builder.AddRedisClient("cache", configureOptions: FailFast);
            builder.AddKeyedRedisClient("cache", configureOptions: FailFast);
            _ = replaced == "last" ? builder.Services.AddRedisPrimaryHealthChecks() : null;
        });
        await Eventually.Is(() => app.Client.IsConnected);

        await Eventually.Is(async () => (await app.CheckAsync()).Entries.Values.All(entry => entry.Status == expected));

        Assert.Equal(["StackExchange.Redis", "StackExchange.Redis_cache"], (await app.CheckAsync()).Entries.Keys.Order());

        static void FailFast(StackExchange.Redis.ConfigurationOptions client) =>
            client.BacklogPolicy = StackExchange.Redis.BacklogPolicy.FailFast;
    }

    [Fact]
    public async Task Other_checks_are_kept_and_a_disabled_check_stays_disabled()
    {
        using var app = ClientApp.Create($"127.0.0.1:{FreePorts.Next()}", builder =>
        {
            builder.AddRedisClient("cache", settings => settings.DisableHealthChecks = true);
            builder.Services.AddHealthChecks().AddCheck("StackExchange.Redis_custom", () => HealthCheckResult.Degraded());
            builder.Services.AddRedisPrimaryHealthChecks();
        });

        var entry = Assert.Single((await app.CheckAsync()).Entries);

        Assert.Equal(("StackExchange.Redis_custom", HealthStatus.Degraded), (entry.Key, entry.Value.Status));
    }

    [Fact]
    public async Task A_client_that_cannot_be_created_gives_the_configured_failure_status()
    {
        using var app = ClientApp.Create("", builder =>
        {
            builder.AddRedisClient("missing");
            builder.Services.AddRedisPrimaryHealthChecks();
            builder.Services.Configure<HealthCheckServiceOptions>(options =>
                options.Registrations.Single().FailureStatus = HealthStatus.Degraded);
        });

        Assert.Equal(HealthStatus.Degraded, (await app.CheckAsync()).Status);
    }
}

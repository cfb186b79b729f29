using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RedisLib;
using StackExchange.Redis;
using TestServers;

namespace HealthChecks.Tests;

/// <summary>An app that registers its Redis clients through Aspire's client integration.</summary>
internal sealed class ClientApp(IHost host) : IDisposable
{
    /// <summary>The time limit for a topology to fail over or restart on a busy machine.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    public IServiceProvider Services => host.Services;

    public IConnectionMultiplexer Client => Services.GetRequiredService<IConnectionMultiplexer>();

    /// <summary>Creates an app with the replacement check, and with client settings that shorten failovers.</summary>
    public static ClientApp Create(IEnumerable<RedisEndpoint> endpoints, string options = "") => Create(
        string.Join(',', endpoints) + options,
        builder =>
        {
            builder.AddRedisClient("cache", configureOptions: client =>
            {
                client.ConnectTimeout = 2000;
                client.ConfigCheckSeconds = 1;
                client.ReconnectRetryPolicy = new LinearRetry(200);
            });
            builder.Services.AddRedisPrimaryHealthChecks();
        });

    public static ClientApp Create(string connectionString, Action<HostApplicationBuilder> register)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration["ConnectionStrings:cache"] = connectionString;
        register(builder);
        return new ClientApp(builder.Build());
    }

    public Task<HealthReport> CheckAsync() => Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

    public Task WaitUntilAsync(HealthStatus status) => Eventually.Is(async () => (await CheckAsync()).Status == status, Deadline);

    /// <summary>Waits until the client has noticed that a node is down, and the app is healthy and can write.</summary>
    public Task WaitUntilHealthyWithoutAsync(RedisEndpoint node) => Eventually.Is(
        async () => !Client.GetServer(node.ToString()).IsConnected
            && (await CheckAsync()).Status == HealthStatus.Healthy
            && await Client.GetDatabase().StringSetAsync("key", "value"),
        Deadline);

    public void Dispose() => host.Dispose();
}

using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using RedisRateLimiting;

namespace DrillApps;

/// <summary>Protects a value with keys that are stored in Redis.</summary>
internal sealed class DataProtectionApp : SampleApp
{
    protected override void AddServices(WebApplicationBuilder builder) =>
        builder.Services.AddDataProtection().PersistKeysToStackExchangeRedis(Connect(), "DataProtection-Keys");

    // Data Protection caches its keys for a day. Listing them gives the drill a command to watch.
    protected override void Map(WebApplication app) => app.MapGet("/", (IDataProtectionProvider provider, IKeyManager keys) =>
        new { Token = provider.CreateProtector("cookie").Protect("ann"), Keys = keys.GetAllKeys().Count });
}

/// <summary>Broadcasts a message through the SignalR backplane to a connected client.</summary>
internal sealed class SignalRApp : SampleApp
{
    protected override void AddServices(WebApplicationBuilder builder) =>
        builder.Services.AddSignalR().AddStackExchangeRedis(
            ConnectionString, options => options.ConnectionFactory = GetMultiplexerFactory() is { } connect ? _ => connect() : null);

    protected override void Map(WebApplication app)
    {
        app.MapHub<ChatHub>("/chat");
        app.MapGet("/", (IHubContext<ChatHub> hub) => hub.Clients.All.SendAsync("news", "hello"));
        var client = new HubConnectionBuilder().WithUrl($"http://127.0.0.1:{app.Configuration["PORT"]}/chat").Build();
        Repeat(() => client.State == HubConnectionState.Disconnected ? client.StartAsync() : Task.CompletedTask);
    }

    private sealed class ChatHub : Hub;
}

/// <summary>Limits requests with a fixed window limiter and a concurrency limiter from RedisRateLimiting.</summary>
internal sealed class RateLimitingApp : SampleApp
{
    protected override void AddServices(WebApplicationBuilder builder)
    {
        var redis = Connect();
        builder.Services.AddRateLimiter(options => options
            .AddPolicy("window", _ => RedisRateLimitPartition.GetFixedWindowRateLimiter(
                "window", _ => new() { ConnectionMultiplexerFactory = () => redis, PermitLimit = 100, Window = TimeSpan.FromSeconds(10) }))
            .AddPolicy("concurrent", _ => RedisRateLimitPartition.GetConcurrencyRateLimiter(
                "concurrent", _ => new() { ConnectionMultiplexerFactory = () => redis, PermitLimit = 5 })));
    }

    protected override void Map(WebApplication app)
    {
        app.UseRateLimiter();
        app.MapGet("/", () => "ok").RequireRateLimiting("window");
        app.MapGet("/concurrent", () => "ok").RequireRateLimiting("concurrent");
    }
}

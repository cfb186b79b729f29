using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.OutputCaching.StackExchangeRedis;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.AspNetCore.SignalR.StackExchangeRedis;
using TestServers;

namespace Libraries.DotNet;

/// <summary>Compatibility tests for the ASP.NET Core libraries that share state between app instances through Redis.</summary>
internal static class Web
{
    public static IEnumerable<Library> All { get; } =
    [
        Library.Of("Microsoft.AspNetCore.OutputCaching.StackExchangeRedis", typeof(RedisOutputCacheOptions), OutputCacheAsync),
        Library.Of(
            "Microsoft.AspNetCore.DataProtection.StackExchangeRedis",
            typeof(StackExchangeRedisDataProtectionBuilderExtensions),
            DataProtectionAsync),
        Library.Of("Microsoft.AspNetCore.SignalR.StackExchangeRedis", typeof(RedisHubLifetimeManager<>), SignalRAsync),
    ];

    private static async Task OutputCacheAsync(TestDeployment deployment)
    {
        await using var first = await StartAsync(deployment);
        await using var second = await StartAsync(deployment);

        // The cache key includes the host name, so send the same Host header to both instances, as a load balancer would.
        using var client = new HttpClient { DefaultRequestHeaders = { Host = "shop" } };
        var page = await client.GetStringAsync(new Uri($"{first.Urls.Single()}/page"));
        await deployment.FailOverAsync();
        await Eventually.Is(async () => await client.GetStringAsync(new Uri($"{second.Urls.Single()}/page")) == page);

        static async Task<WebApplication> StartAsync(TestDeployment deployment)
        {
            var builder = Builder();
            builder.Services.AddOutputCache()
                .AddStackExchangeRedisOutputCache(options => options.Configuration = deployment.ConnectionString);
            var application = builder.Build();
            application.UseOutputCache();
            application.MapGet("/page", () => $"{Guid.NewGuid()}").CacheOutput(policy => policy.Expire(TimeSpan.FromMinutes(5)));
            await application.StartAsync();
            return application;
        }
    }

    private static async Task DataProtectionAsync(TestDeployment deployment)
    {
        await using var redis = await deployment.ConnectAsync();
        IDataProtector Protector()
        {
            var services = new ServiceCollection();
            services.AddDataProtection().SetApplicationName("shop").PersistKeysToStackExchangeRedis(redis, "DataProtection-Keys");
            return services.BuildServiceProvider().GetDataProtector("cookies");
        }

        var text = Protector().Protect("hello");
        await deployment.FailOverAsync();
        await Eventually.Is(() => Protector().Unprotect(text) == "hello");
    }

    private static async Task SignalRAsync(TestDeployment deployment)
    {
        await using var first = await StartAsync(deployment);
        await using var second = await StartAsync(deployment);
        await using var listener = await ConnectAsync(first);
        await using var speaker = await ConnectAsync(second);
        var heard = "";
        listener.On<string>("said", text => heard = text);

        await speaker.InvokeAsync("Say", "hello");
        await Eventually.Is(() => heard == "hello");
        await deployment.FailOverAsync();
        await Eventually.Is(async () =>
        {
            await speaker.InvokeAsync("Say", "again");
            return heard == "again";
        });

        static async Task<WebApplication> StartAsync(TestDeployment deployment)
        {
            var builder = Builder();
            builder.Services.AddSignalR().AddStackExchangeRedis(deployment.ConnectionString);
            var application = builder.Build();
            application.MapHub<Room>("/room");
            await application.StartAsync();
            return application;
        }

        static async Task<HubConnection> ConnectAsync(WebApplication application)
        {
            var connection = new HubConnectionBuilder().WithUrl(new Uri($"{application.Urls.Single()}/room")).Build();
            await connection.StartAsync();
            return connection;
        }
    }

    private static WebApplicationBuilder Builder()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls($"http://127.0.0.1:{FreePorts.Next()}");
        return builder;
    }

    private sealed class Room : Hub
    {
        public Task Say(string text) => Clients.Others.SendAsync("said", text);
    }
}

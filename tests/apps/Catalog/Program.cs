// An app for the drill tests, with products behind a two-tier cache. Its arguments are:
//   fusion      uses FusionCache instead of HybridCache
//   memory      gives the cache no Redis tier
//   cold        never answers the first request for a product
//   fails-once  returns status 500 for the first request for a product, after filling the cache
//   blazor      adds /likes, a Blazor Server page whose button writes to Redis
//   leaks-lock  plants a recovery bug in that page
//   fixed       applies the fix that a drill suggests for a demoted primary
using Catalog;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using StackExchange.Redis;
using ZiggyCreatures.Caching.Fusion;

var builder = WebApplication.CreateBuilder();
builder.Logging.SetMinimumLevel(LogLevel.Warning);
if (!args.Contains("memory"))
{
    builder.AddRedisClient("cache");
    builder.Services.AddStackExchangeRedisCache(_ => { }).AddOptions<RedisCacheOptions>().Configure<IServiceProvider>((options, services) =>
        options.ConnectionMultiplexerFactory = () => Task.FromResult(services.GetRequiredService<IConnectionMultiplexer>()));
}

if (args.Contains("fusion"))
{
    builder.Services.AddFusionCache().WithSystemTextJsonSerializer().TryWithRegisteredDistributedCache();
    builder.Services.AddFusionCache("named").WithCacheKeyPrefix("named:").WithSystemTextJsonSerializer().TryWithRegisteredDistributedCache()
        .AsKeyedServiceByCacheName().AsHybridCache();
}
else
{
    builder.Services.AddHybridCache();
    builder.Services.AddKeyedHybridCache("named");
}

if (args.Contains("blazor"))
{
    builder.WebHost.UseStaticWebAssets();
    builder.Services.AddRazorComponents().AddInteractiveServerComponents();
}

var app = builder.Build();
if (args.Contains("cold"))
{
    var calls = 0;
    app.Use((context, next) => context.Request.Path.StartsWithSegments("/products") && Interlocked.Increment(ref calls) == 1
        ? Task.Delay(Timeout.Infinite, context.RequestAborted)
        : next(context));
}

app.MapGet("/", () => Results.Content("""<!DOCTYPE html><title>Catalog</title><a href="/products/1">Product 1</a>""", "text/html"));
var products = app.MapGet("/products/{id:int:range(1,3)}", (int id, string? call) =>
    args.Contains("fusion") ? ReadFusionAsync($"product:{id}", call) : ReadHybridAsync($"product:{id}", call));
if (args.Contains("fails-once"))
{
    var calls = 0;
    products.AddEndpointFilter(async (context, next) =>
    {
        var result = await next(context);
        return Interlocked.Increment(ref calls) == 1 ? Results.InternalServerError() : result;
    });
}

if (args.Contains("blazor"))
{
    app.UseStaticFiles().UseAntiforgery();
    app.MapRazorComponents<App>().AddInteractiveServerRenderMode();
}

if (args.Contains("fixed"))
{
    _ = Task.Run(() => app.Services.GetRequiredService<IConnectionMultiplexer>().QuitOnReadOnlyAsync());
}

await app.RunAsync();

// Each load returns another value, so that a test can tell a hit from a miss.
static string Load() => $"Revision {Guid.NewGuid()}";

ValueTask<string> ReadHybridAsync(string key, string? call) =>
    app.Services.GetRequiredKeyedService<HybridCache>(call == "named" ? call : null).GetOrCreateAsync(
        key + call,
        _ => ValueTask.FromResult(Load()),
        call switch
        {
            "lifetime" => new() { LocalCacheExpiration = TimeSpan.FromHours(1) },
            "flags" => new() { Flags = HybridCacheEntryFlags.DisableCompression },
            _ => null,
        });

ValueTask<string> ReadFusionAsync(string key, string? call) => call == "flags"
    ? ReadHybridAsync(key, call)
    : app.Services.GetRequiredKeyedService<IFusionCache>(call == "named" ? call : null).GetOrSetAsync(
        key + call, _ => Task.FromResult(Load()), options: call == "lifetime" ? new(TimeSpan.FromHours(1)) : null);

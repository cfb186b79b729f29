// An ordinary app with one cached endpoint. The AppHost adds it twice, so that a drill can compare it with and without the fix.
using Microsoft.AspNetCore.OutputCaching.StackExchangeRedis;
using ServiceDefaults;
using StackExchange.Redis;

var builder = WebApplication.CreateBuilder(args);
builder.AddServiceDefaults();
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning).AddFilter("StackExchange.Redis", LogLevel.Warning);

if (builder.Configuration.GetValue<bool>("Resilience"))
{
    // Output caching needs no declaration. For HybridCache or IDistributedCache, also set CacheKeyPrefixes.
    builder.AddRedisResilience();
}

// Cache responses in Redis through Aspire's StackExchange.Redis client, as Aspire's AddRedisOutputCache does.
// Keep keys out of the client's exceptions, which are logged. A key contains the request's query string.
builder.AddRedisClient("cache", configureOptions: options => options.IncludeDetailInExceptions = false);
builder.Services.AddOutputCache().AddStackExchangeRedisOutputCache(_ => { });
builder.Services.AddOptions<RedisOutputCacheOptions>().Configure<IServiceProvider>((options, services) =>
    options.ConnectionMultiplexerFactory = () => Task.FromResult(services.GetRequiredService<IConnectionMultiplexer>()));

await using var app = builder.Build();
app.UseOutputCache();

string[] products = ["Backpack", "Compass", "Lantern", "Tent"];
app.MapGet("/products", (string search = "") => products.Where(name => name.Contains(search, StringComparison.OrdinalIgnoreCase)))
    .CacheOutput();
app.MapGet("/", () => Results.Redirect("/products"));

await app.RunAsync();

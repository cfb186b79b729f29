// An app for the drill tests, which keeps state beside cached products. The names of its keys don't reveal which is which.
// Its arguments are:
//   hybrid     uses HybridCache instead of IDistributedCache
//   session    adds /cart, which uses session state
//   fixed      applies the fix that a drill suggests
using System.Security.Cryptography;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;

var builder = WebApplication.CreateBuilder();
if (args.Contains("fixed"))
{
    builder.AddRedisResilience(options => options.CacheKeyPrefixes.Add("shop:product:"));
}

builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddStackExchangeRedisCache(options =>
    (options.Configuration, options.InstanceName) = (builder.Configuration.GetConnectionString("cache"), $"Site{args.Length}"));
builder.Services.AddSession().AddHybridCache(options =>
    options.DefaultEntryOptions = new() { Flags = HybridCacheEntryFlags.DisableLocalCache });

var app = builder.Build();
var (cache, hybrid) = (app.Services.GetRequiredService<IDistributedCache>(), app.Services.GetRequiredService<HybridCache>());
var fiveMinutes = new DistributedCacheEntryOptions { AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(5) };
app.MapGet("/products/{id:guid}", (Guid id) => GetOrCreateAsync($"shop:product:{id}", $$"""{ "name": "Product {{id}}" }"""));

// Revocations. HybridCache has no plain read, so an app stores a default value on a miss.
app.MapGet("/me", async () =>
    args.Contains("hybrid") ? await GetOrCreateAsync("shop:a:1", "false") : await cache.GetStringAsync("shop:a:1") ?? "false");
app.MapPost("/logout", () => SetAsync("shop:a:2", """{ "reason": "Signed out" }"""));

// One-time codes. /pin creates its code on first use, and /link replaces its code on every request.
app.MapGet("/pin", () => GetOrCreateAsync("shop:b:1", RandomNumberGenerator.GetString("KQXZ2379", 6)));
app.MapGet("/link", async () =>
{
    var old = await GetOrCreateAsync("shop:c:1", """{ "link": "None" }""");
    await SetAsync("shop:c:1", $$"""{ "link": "{{Guid.NewGuid()}}" }""");
    return old;
});

// Idempotency keys, which are filled after a miss just as a cache is.
app.MapPost("/orders", () => GetOrCreateAsync($"shop:d:{Guid.NewGuid()}", """{ "status": "Created" }"""));
app.MapGet("/confirm", () => GetOrCreateAsync("shop:e:1", """{ "status": "Confirmed" }"""));

if (args.Contains("session"))
{
    app.UseWhen(context => context.Request.Path == "/cart", cart => cart.UseSession());
    app.MapGet("/cart", (HttpContext context) => context.Session.SetInt32("items", 1 + (context.Session.GetInt32("items") ?? 0)));
}

await app.RunAsync();

async Task<string> GetOrCreateAsync(string key, string created)
{
    if (args.Contains("hybrid"))
    {
        return await hybrid.GetOrCreateAsync(key, _ => ValueTask.FromResult(created));
    }

    if (await cache.GetStringAsync(key) is { } cached)
    {
        return cached;
    }

    await SetAsync(key, created);
    return created;
}

Task SetAsync(string key, string value) =>
    args.Contains("hybrid") ? hybrid.SetAsync(key, value).AsTask() : cache.SetStringAsync(key, value, fiveMinutes);

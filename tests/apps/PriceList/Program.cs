using Microsoft.Extensions.Caching.Hybrid;
using RedisLib;
using RedisLib.Locks;

var builder = WebApplication.CreateBuilder(args);
builder.AddRedisHybridCache("cache").AddRedisOutputCache("cache").AddRedisLocks("cache");
await using var app = builder.Build();
app.UseOutputCache();
app.MapGet("/price/{id}", (int id, HybridCache cache) =>
    cache.GetOrCreateAsync($"price:{id}", _ => ValueTask.FromResult(id * 2), tags: ["prices"]));
app.MapPut("/price/{id}", (int id, int price, HybridCache cache) => cache.SetAsync($"price:{id}", price, tags: ["prices"]));
app.MapDelete("/prices", (HybridCache cache) => cache.RemoveByTagAsync("prices"));
app.MapGet("/time", () => TimeProvider.System.GetUtcNow()).CacheOutput(policy => policy.Expire(TimeSpan.FromMinutes(1)).Tag("times"));
app.MapPost("/order", async (RedisLocks locks) =>
{
    await using var held = await locks.TryAcquireAsync("orders", lease: TimeSpan.FromSeconds(30), wait: TimeSpan.FromSeconds(5));
    return held is null ? Results.Conflict() : Results.Ok(held.Token);
});
await app.RunAsync();

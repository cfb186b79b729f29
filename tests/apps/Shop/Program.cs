using RedisLib;
using Shop;

// A sample app that uses the packages the way a customer would. It stores its orders in the 'cache' topology.
var builder = WebApplication.CreateBuilder(args);
builder.Services.AddRedisService(builder.Configuration, "cache");

await using var app = builder.Build();
app.MapPost("/orders", async (Order? order, IRedisConnection redis) =>
{
    await redis.ExecuteAsync(RedisCommand.Create("RPUSH", "orders", order?.Id ?? 0));
    return TypedResults.Created();
});
app.MapGet("/orders/ids", async (IRedisConnection redis) =>
    (await redis.ExecuteAsync(RedisCommand.Create("LRANGE", "orders", 0, -1))).AsArray().Select(id => int.Parse(id.AsString())));

// This endpoint always fails and reports how many requests it has received, so that tests can detect automatic retries.
var attempts = 0;
app.MapPost(
    "/attempts",
    () => TypedResults.Problem($"attempt {Interlocked.Increment(ref attempts)}", statusCode: StatusCodes.Status503ServiceUnavailable));
await app.RunAsync();

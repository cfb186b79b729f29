using RedisLib;

// A sample app that uses the packages the way a customer would. It stores its orders in the 'cache' topology.
var builder = WebApplication.CreateBuilder(args);
builder.Services.AddRedisService(builder.Configuration, "cache");

await using var app = builder.Build();
app.MapPost("/orders", async (IRedisConnection redis) =>
{
    var order = $"order:{Guid.NewGuid()}";
    await redis.WriteAsync(order, "one book"u8.ToArray());
    return TypedResults.Created($"/orders/{order}");
});

// This endpoint always fails and reports how many requests it has received, so that tests can detect automatic retries.
var attempts = 0;
app.MapPost(
    "/attempts",
    () => TypedResults.Problem($"attempt {Interlocked.Increment(ref attempts)}", statusCode: StatusCodes.Status503ServiceUnavailable));
await app.RunAsync();

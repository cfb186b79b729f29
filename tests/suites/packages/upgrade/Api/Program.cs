using StackExchange.Redis;

var builder = WebApplication.CreateBuilder(args);
builder.AddRedisClient("cache");
builder.Services.AddRedisPrimaryHealthChecks();

var app = builder.Build();
app.MapHealthChecks("/health");
app.MapPut("/{key}/{value}", async (string key, string value, IConnectionMultiplexer redis) =>
{
    await redis.GetDatabase().StringSetAsync(key, value);
    return value;
});
app.MapGet("/{key}", async (string key, IConnectionMultiplexer redis) => (string?)await redis.GetDatabase().StringGetAsync(key));
app.Run();

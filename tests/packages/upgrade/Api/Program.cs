using StackExchange.Redis;

var builder = WebApplication.CreateBuilder(args);
builder.AddRedisClient("cache");

var app = builder.Build();
app.MapPut("/{key}/{value}", async (string key, string value, IConnectionMultiplexer redis) =>
{
    await redis.GetDatabase().StringSetAsync(key, value);
    return value;
});
app.MapGet("/{key}", async (string key, IConnectionMultiplexer redis) => (string?)await redis.GetDatabase().StringGetAsync(key));
app.Run();

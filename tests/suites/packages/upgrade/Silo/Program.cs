var builder = WebApplication.CreateBuilder(args);
builder.AddKeyedRedisClient("cache");
builder.UseOrleans();

var app = builder.Build();
app.MapPut("/{key}/{value}", (string key, string value, IGrainFactory grains) => grains.GetGrain<IValueGrain>(key).SetAsync(value));
app.MapGet("/{key}", (string key, IGrainFactory grains) => grains.GetGrain<IValueGrain>(key).GetAsync());
app.Run();

public interface IValueGrain : IGrainWithStringKey
{
    Task<string> SetAsync(string value);

    Task<string?> GetAsync();
}

[GenerateSerializer]
public sealed class ValueState
{
    [Id(0)]
    public string? Value { get; set; }
}

public sealed class ValueGrain : Grain<ValueState>, IValueGrain
{
    public async Task<string> SetAsync(string value)
    {
        State.Value = value;
        await WriteStateAsync();
        return value;
    }

    public async Task<string?> GetAsync()
    {
        // Reload the state, so that the result comes from Redis and not from this activation.
        await ReadStateAsync();
        return State.Value;
    }
}

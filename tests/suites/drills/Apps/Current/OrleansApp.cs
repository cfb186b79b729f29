using System.Net;
using Orleans.Configuration;
using StackExchange.Redis;

namespace DrillApps;

/// <summary>Runs an Orleans silo that keeps its membership table and a grain's state in Redis.</summary>
internal sealed class OrleansApp : SampleApp
{
    /// <summary>Gets a port that differs between the app's two rows in the scorecard, because they can run at the same time.</summary>
    private int SiloPort => EndpointOptions.DEFAULT_SILO_PORT + (HasFix("resilience") ? 1 : 0);

    protected override void AddServices(WebApplicationBuilder builder) => builder.UseOrleans(silo => silo
        .ConfigureEndpoints(IPAddress.Loopback, SiloPort, gatewayPort: 0)
        .UseRedisClustering(options =>
        {
            options.ConfigurationOptions = ConfigurationOptions.Parse(ConnectionString);
            options.CreateMultiplexer = QuitsOnReadOnly ? _ => Task.FromResult((Connect(), false)) : options.CreateMultiplexer;
        })
        .AddRedisGrainStorageAsDefault(options =>
        {
            options.ConfigurationOptions = ConfigurationOptions.Parse(ConnectionString);
            options.CreateMultiplexer = QuitsOnReadOnly ? _ => Task.FromResult((Connect(), false)) : options.CreateMultiplexer;
        }));

    protected override void Map(WebApplication app) =>
        app.MapGet("/", (IGrainFactory grains) => grains.GetGrain<ICounterGrain>(1).IncrementAsync());
}

internal interface ICounterGrain : IGrainWithIntegerKey
{
    Task<int> IncrementAsync();
}

[GenerateSerializer]
internal sealed class CounterState
{
    [Id(0)]
    public int Value { get; set; }
}

internal sealed class CounterGrain([PersistentState("count")] IPersistentState<CounterState> state) : Grain, ICounterGrain
{
    public async Task<int> IncrementAsync()
    {
        state.State.Value++;
        await state.WriteStateAsync();
        return state.State.Value;
    }
}

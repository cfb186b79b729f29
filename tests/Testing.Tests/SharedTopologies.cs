using RedisTopologies.Testing;

namespace Testing.Tests;

/// <summary>A fixture that starts one topology of each kind and shares them among the tests in a class.</summary>
public sealed class SharedTopologies : IAsyncLifetime
{
    private TestApplication? _application;

    public async Task InitializeAsync() => _application = await TestApplication.StartAsync(app =>
    {
        app.AddRedisReplication("replication");
        app.AddRedisSentinel("sentinel");
        app.AddRedisCluster("cluster");
        app.AddRedisRaft("raft", spareNodes: 1);
    });

    public async Task DisposeAsync() => await _application!.DisposeAsync();

    /// <summary>Recovers a topology from any faults that the previous test injected, and returns it.</summary>
    public async Task<TestTopology> HealthyAsync(string name)
    {
        var topology = _application!.Topology(name);
        await topology.RecoverAsync();
        return topology;
    }
}

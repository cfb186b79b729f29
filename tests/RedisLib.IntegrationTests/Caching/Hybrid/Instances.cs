using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RedisLib.Caching.Hybrid;
using RedisLib.IntegrationTests.Modes;
using TestServers;

namespace RedisLib.IntegrationTests.Caching.Hybrid;

/// <summary>A test fixture that provides a Redis topology and multiple app instances connected to it.</summary>
public abstract class Instances(RedisMode mode) : IAsyncLifetime
{
    private readonly List<IHost> _hosts = [];

    internal AnyTopology Topology { get; private set; } = null!;

    internal HybridCache First => _hosts[0].Services.GetRequiredService<HybridCache>();

    internal HybridCache Second => _hosts[1].Services.GetRequiredService<HybridCache>();

    public async Task InitializeAsync()
    {
        Topology = await AnyTopology.CreateAsync(mode);
        Start();
        Start();
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => ((IAsyncDisposable)host).DisposeAsync().AsTask()));
        await Topology.DisposeAsync();
    }

    internal HybridCache Start(Action<IHostApplicationBuilder>? configure = null) => Build(configure).GetRequiredService<HybridCache>();

    internal IServiceProvider Build(Action<IHostApplicationBuilder>? configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        Topology.Configure(builder);
        builder.Configuration["Redis:OperationTimeout"] = builder.Configuration["Redis:CommandTimeout"] = "00:01:00";
        builder.Services.Configure<CircuitBreakerOptions>(options => options.Timeout = TimeSpan.FromMinutes(1));
        configure?.Invoke(builder);
        builder.AddRedisHybridCache("cache", "shop:");
        _hosts.Add(builder.Build());
        return _hosts[^1].Services;
    }

    internal async Task<long> ExecuteAsync(string name, params RedisArgument[] arguments) =>
        (await _hosts[0].Services.GetRequiredKeyedService<IRedisConnection>("cache").ExecuteAsync(RedisCommand.Create(name, arguments)))
        .AsInt64();

    /// <summary>
    /// Asserts that the cache returns the expected value. A Raft group must return it immediately, while other topologies may take until
    /// the invalidation arrives.
    /// </summary>
    internal async Task ExpectAsync(HybridCache cache, string key, string? value)
    {
        if (mode == RedisMode.Raft)
        {
            Assert.Equal(value, await cache.PeekAsync(key));
        }
        else
        {
            await Eventually.Is(async () => await cache.PeekAsync(key) == value);
        }
    }
}

public sealed class MasterReplicaInstances() : Instances(RedisMode.MasterReplica);

public sealed class SentinelInstances() : Instances(RedisMode.Sentinel);

public sealed class ClusterInstances() : Instances(RedisMode.Cluster);

public sealed class RaftInstances() : Instances(RedisMode.Raft);

using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using RedisLib.IntegrationTests.Modes.Raft;

namespace RedisLib.IntegrationTests.Modes;

/// <summary>
/// Wraps a topology of any mode, for tests that must pass in every mode. Tests can kill the master to trigger a failover.
/// </summary>
internal sealed class AnyTopology : IAsyncDisposable
{
    private readonly FormedTopology? _topology;
    private readonly RaftGroup? _group;

    private AnyTopology(FormedTopology topology) => _topology = topology;

    private AnyTopology(RaftGroup group) => _group = group;

    public static TheoryData<RedisMode> Modes => [RedisMode.MasterReplica, RedisMode.Sentinel, RedisMode.Cluster, RedisMode.Raft];

    public IRedisConnection Connection => _topology?.Connection ?? _group!.Connection;

    private RedisOptions Options =>
        _topology is null ? RaftGroup.OptionsFor(_group!.Servers) : FormedTopology.OptionsFor(_topology.Servers);

    public static async Task<AnyTopology> CreateAsync(RedisMode mode) => mode == RedisMode.Raft
        ? new AnyTopology(await RaftGroup.CreateAsync())
        : new AnyTopology(await FormedTopology.CreateAsync(mode));

    /// <summary>Creates an additional connection with timeouts that are long enough for a busy machine.</summary>
    public IRedisConnection ConnectWithLongTimeouts() => RedisConnection.Create(Options.WithLongTimeouts());

    /// <summary>
    /// Kills the master that owns the specified key. In master-replica mode, which has no automatic failover, this method also promotes a
    /// replica.
    /// </summary>
    public async Task KillMasterAsync(string key)
    {
        var master = (await Connection.WriteAsync(key, "1"u8.ToArray())).ServedBy;
        if (_topology is null)
        {
            await _group!.Server(master).KillAsync();
            return;
        }

        await _topology.Server(master).KillAsync();
        if (Connection.Mode == RedisMode.MasterReplica)
        {
            await _topology.Administrator.FailOverAsync(replica: null, CancellationToken.None);
        }
    }

    /// <summary>Configures an app to connect to this topology under the connection name <c>cache</c>.</summary>
    public void Configure(IHostApplicationBuilder builder)
    {
        var options = Options;
        var name = options.ServiceName is null ? "" : $",serviceName={options.ServiceName}";
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["ConnectionStrings:cache"] = string.Join(',', options.Endpoints) + name,
            ["CACHE_MODE"] = options.Mode.ToString(),
        });
    }

    public async ValueTask DisposeAsync()
    {
        if (_topology is not null)
        {
            await _topology.DisposeAsync();
        }

        if (_group is not null)
        {
            await _group.DisposeAsync();
        }
    }
}

using System.Text;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.Resp;
using TestServers;

namespace RedisLib.IntegrationTests.Modes;

/// <summary>Represents a running topology of real Redis servers and a client connection to it.</summary>
/// <remarks>The connection reads from replicas, which exercises more of the routing. <see cref="OptionsFor"/> has the defaults.</remarks>
internal sealed class FormedTopology : IAsyncDisposable
{
    /// <summary>
    /// The maximum time to wait for a failover. The limit is generous because failover speed is measured by the benchmarks, not by these
    /// tests.
    /// </summary>
    private static readonly TimeSpan FailoverDeadline = TimeSpan.FromSeconds(60);

    private FormedTopology(ServerGroup servers, ITopologyAdministrator administrator, IRedisConnection connection)
    {
        Servers = servers;
        Administrator = administrator;
        Connection = connection;
    }

    public ServerGroup Servers { get; }

    public ITopologyAdministrator Administrator { get; }

    public IRedisConnection Connection { get; }

    public IRedisClusterConnection Cluster => (IRedisClusterConnection)Connection;

    /// <summary>Forms a topology from the specified servers and connects to it.</summary>
    /// <param name="servers">The servers, which are disposed with the topology.</param>
    /// <param name="configure">An optional callback that customizes the connection options.</param>
    public static async Task<FormedTopology> CreateAsync(ServerGroup servers, Func<RedisOptions, RedisOptions>? configure = null)
    {
        var specification = servers.Specification;
        var administrator = TopologyAdministrator.Create(specification);
        await administrator.FormAsync(CancellationToken.None);
        var options = OptionsFor(servers) with { ReadFrom = ReadPreference.Replica };
        var topology = new FormedTopology(servers, administrator, RedisConnection.Create(configure?.Invoke(options) ?? options));
        await Eventually.Is(() => topology.Connection.MasterEndpoint is not null && topology.Connection.ReplicaEndpoint is not null);
        await Eventually.Is(async () =>
        {
            await topology.WriteAsync("warm-up", "1");
            return true;
        });
        return topology;
    }

    /// <summary>Starts the default set of servers for the specified mode, forms the topology and connects to it.</summary>
    public static async Task<FormedTopology> CreateAsync(RedisMode mode, Func<RedisOptions, RedisOptions>? configure = null) =>
        await CreateAsync(
            mode switch
            {
                RedisMode.Sentinel => (ServerGroup)await SentinelServers.StartAsync(),
                RedisMode.Cluster => await ClusterServers.StartAsync(),
                _ => await MasterReplicaServers.StartAsync(),
            },
            configure);

    public static RedisOptions OptionsFor(ServerGroup servers) => new()
    {
        Mode = servers.Specification.Mode,
        Endpoints = [.. (servers.Sentinels.Count > 0 ? servers.Sentinels : servers.DataNodes).Select(server => server.Endpoint)],
        ServiceName = servers.Specification.ServiceName,
        Password = servers.Password,
        Tls = servers.Certificates?.Tls,
    };

    public ValueTask<WriteResult> WriteAsync(string key, string value) => Connection.WriteAsync(key, Encoding.UTF8.GetBytes(value));

    public RedisProcess Server(RedisEndpoint? endpoint) => Servers.DataNodes.Single(server => server.Endpoint == endpoint);

    /// <summary>Runs a command directly on the specified node.</summary>
    public async Task<RespValue> RunAsync(RedisEndpoint node, RedisCommand command)
    {
        await using var connection = new NodeConnection(new() { Endpoint = node, Password = Servers.Password });
        await connection.WaitUntilConnectedAsync();
        return await connection.ExecuteAsync(command);
    }

    /// <summary>Makes a node delay its replies for longer than the administrator waits for one.</summary>
    public Task StallAsync(RedisEndpoint node) => RunAsync(node, RedisCommand.Create("CLIENT", "PAUSE", 800, "ALL"));

    /// <summary>
    /// Waits until a write is acknowledged by a master other than <paramref name="before"/>, and returns that master's endpoint.
    /// </summary>
    public async Task<RedisEndpoint> WriteToAnotherMasterAsync(RedisEndpoint before)
    {
        RedisEndpoint? master = null;
        await Eventually.Is(
            async () => (master = (await WriteAsync("after", "2")).ServedBy) != before,
            FailoverDeadline,
            "a write is acknowledged by another master");
        return master!.Value;
    }

    /// <summary>
    /// Waits until every replica has received all writes. A replica that has just synchronized can receive its first writes up to a second
    /// late.
    /// </summary>
    public async Task WaitForReplicationAsync()
    {
        var replicas = Servers.DataNodes.Count - 1;
        await using var master = new NodeConnection(new() { Endpoint = Connection.MasterEndpoint!.Value, Password = Servers.Password });
        await master.WaitUntilConnectedAsync();

        // WAIT covers only writes up to the last one on its own connection, so write a key first.
        await master.ExecuteAsync(RedisCommand.Create("SET", "everywhere", "1"));
        await Eventually.Is(async () => (await master.ExecuteAsync(RedisCommand.Create("WAIT", replicas, 100))).AsInt64() == replicas);
    }

    public async ValueTask DisposeAsync()
    {
        await Connection.DisposeAsync();
        await Administrator.DisposeAsync();
        await Servers.DisposeAsync();
    }
}

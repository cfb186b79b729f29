using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib.Administration;
using TestServers;

namespace RedisLib.IntegrationTests.Modes;

/// <summary>Tests the placement report with servers whose configuration files have the same paths as those of published nodes.</summary>
public sealed class PlacementTests
{
    [Fact]
    public async Task The_health_check_is_degraded_while_all_copies_share_a_machine()
    {
        await using var topology = await FormedTopology.CreateAsync(new MasterReplicaServers { DataNodes = await StartAsync("a", "a") });
        var services = new ServiceCollection().AddLogging().AddKeyedSingleton("cache", topology.Connection);
        services.AddHealthChecks().AddRedisConnection("cache");
        await using var provider = services.BuildServiceProvider();
        var checks = provider.GetRequiredService<HealthCheckService>();

        await Eventually.Is(async () => (await checks.CheckHealthAsync()).Entries["cache"] is { Status: HealthStatus.Degraded } entry
            && entry.Description!.Contains("share the machine a", StringComparison.Ordinal));

        // Replace the replica with one that has the same address but runs on another machine.
        var replica = topology.Server(topology.Connection.ReplicaEndpoint);
        await replica.KillAsync();
        await using var moved = await RedisProcess.StartAsync(new RedisProcessOptions
        {
            ConfigFile = GetConfigFile("b"),
            Port = replica.Endpoint.Port,
            ConfigLines = [$"replicaof 127.0.0.1 {topology.Connection.MasterEndpoint!.Value.Port}"],
        });
        await Eventually.Is(async () => (await checks.CheckHealthAsync()).Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_Sentinel_quorum_on_one_machine_is_reported()
    {
        await using var topology = await FormedTopology.CreateAsync(new SentinelServers
        {
            DataNodes = await StartAsync("a", "b"),
            Sentinels = await StartAsync(new RedisProcessOptions { IsSentinel = true }, "a", "b", "b"),
        });

        await AwaitOnlyProblemAsync(topology.Connection, "share the machine b, so its failure would take down the Sentinel quorum");
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_cluster_shard_in_one_zone_is_reported()
    {
        // The first three nodes become the masters. The two nodes in zone y can be the replicas of only two of them.
        var options = new RedisProcessOptions { ConfigLines = ["cluster-enabled yes"] };
        await using var topology = await FormedTopology.CreateAsync(
            new SixNodeCluster { DataNodes = await StartAsync(options, "a/x", "b/x", "c/x", "d/x", "e/y", "f/y") });

        await AwaitOnlyProblemAsync(topology.Connection, "share the zone x, so its failure would take down every copy");
    }

    [Fact]
    public async Task A_Raft_quorum_on_one_machine_is_reported()
    {
        using var directory = new TemporaryDirectory();
        var machines = new Queue<string>(["a", "b", "a"]);
        await using var group = await RaftGroupServers.FormWithAsync(
            async arguments =>
            {
                var file = Path.Combine(directory.Path, GetConfigFile(machines.Dequeue()));
                Directory.CreateDirectory(Path.GetDirectoryName(file)!);
                await File.WriteAllTextAsync(file, "");
                return await new RaftGroupServers().Start([file, .. arguments]);
            },
            count: 3);
        await using var connection = RedisConnection.Create(
            new RedisOptions { Mode = RedisMode.Raft, Endpoints = [.. group.Servers.Select(server => server.Endpoint)] });

        await AwaitOnlyProblemAsync(connection, "share the machine a, so its failure would take down the Raft quorum");
    }

    [Theory]
    [InlineData("+info", TopologyHealth.Degraded)]
    [InlineData("-info", TopologyHealth.Healthy)]
    public async Task Each_server_is_queried_once_even_if_it_denies_the_query(string rule, TopologyHealth expected)
    {
        var options = new RedisProcessOptions { ConfigLines = [$"user app on >secret ~* &* +@all {rule}"] };
        await using var topology = await FormedTopology.CreateAsync(
            new MasterReplicaServers { DataNodes = await StartAsync(options, "a", "a") },
            client => client with { User = "app", Password = "secret" });
        var master = topology.Connection.MasterEndpoint!.Value;
        await topology.RunAsync(master, RedisCommand.Create("CONFIG", "RESETSTAT"));

        for (var check = 0; check < 10; check++)
        {
            await Eventually.Is(async () => (await topology.Connection.DescribeAsync()).Health == expected);
        }

        var statistics = (await topology.RunAsync(master, RedisCommand.Create("INFO", "commandstats"))).AsString();
        Assert.Matches("cmdstat_info:(calls=1,.*rejected_calls=0|calls=0,.*rejected_calls=1),", statistics);
    }

    private static Task AwaitOnlyProblemAsync(IRedisConnection connection, string text) => Eventually.Is(async () =>
        await connection.DescribeAsync() is { Health: TopologyHealth.Degraded, Problems: [var problem] }
        && problem.Contains(text, StringComparison.Ordinal));

    private static Task<RedisProcess[]> StartAsync(params string[] locations) => StartAsync(new RedisProcessOptions(), locations);

    private static Task<RedisProcess[]> StartAsync(RedisProcessOptions options, params string[] locations) =>
        Task.WhenAll(locations.Select(location => RedisProcess.StartAsync(options with { ConfigFile = GetConfigFile(location) })));

    /// <summary>Returns the relative path for a location that is written as <c>machine</c> or <c>machine/zone</c>.</summary>
    private static string GetConfigFile(string location) => $"placement/{location}{(location.Contains('/') ? "" : "/-")}/node.conf";

    private sealed class SixNodeCluster : ServerGroup
    {
        public override TopologySpecification Specification =>
            new() { Mode = RedisMode.Cluster, DataNodes = ToNodes(DataNodes), Masters = 3 };
    }
}

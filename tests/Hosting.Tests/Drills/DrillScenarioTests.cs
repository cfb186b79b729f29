using System.Collections.Concurrent;
using System.Net.Sockets;
using RedisLib;
using RedisLib.Connections;
using RedisLib.IntegrationTests;
using RedisTopologies;

namespace Hosting.Tests.Drills;

[Trait("Duration", "Long")]
public sealed class DrillScenarioTests
{
    [Fact]
    public async Task A_client_with_TLS_receives_the_real_error_of_each_scenario()
    {
        await using var application = await DrilledApplication.StartAsync(cache => cache.AsProcess().AsTopology().WithTls());
        var options = application.Cache.Options;
        var errors = new ConcurrentQueue<string>();
        await using var redis = RedisConnection.Create(options);
        await redis.WriteAsync("kept", "1"u8.ToArray());

        async Task WriteAsync(CancellationToken cancellationToken)
        {
            await using var node = new NodeConnection(
                new() { Endpoint = options.Endpoints[0], Password = options.Password, Tls = options.Tls });
            try
            {
                await node.WaitUntilConnectedAsync(cancellationToken);
                await node.ExecuteAsync(RedisCommand.Create("SET", "beat", "1", "EX", 100), cancellationToken);
            }
            catch (Exception failure) when (failure is RedisException or SocketException)
            {
                errors.Enqueue(failure.Message);
                throw;
            }
        }

        var report = await application.DrillAsync(
            [DrillScenario.EmptyRestart, DrillScenario.FullMemory, DrillScenario.RejectedCredentials], drill => drill.Traffic = WriteAsync);

        report.AssertPassed();
        Message.Names(string.Join('\n', errors), "LOADING", "OOM", "WRONGPASS");
        Assert.Contains(report.Warnings, warning => warning.Contains("empty-restart: kept.", StringComparison.Ordinal));
        Assert.Equal(["kept"], (await application.Cache.Nodes[0].AskAsync("KEYS", "*")).AsArray().Select(key => key.AsString()));
    }

    [Theory]
    [InlineData("impatient")]
    [InlineData("patient", "api silent-connections Failed ignores-silence")]
    [Trait("Tier", "Nightly")]
    public async Task Only_a_client_that_detects_silence_recovers_from_it(string client, params string[] expected)
    {
        await using var application = await DrilledApplication.StartAsync(
            cache => cache.AsProcess().AddOrders("api", client, "subscriber"));

        var report = await application.DrillAsync(
            [DrillScenario.SilentConnections], options => options.AddRequest("api", "/orders").RecoveryTimeout = TimeSpan.FromSeconds(25));

        report.AssertResults(expected);
    }

    [Theory]
    [InlineData(RedisMode.MasterReplica, 6)]
    [InlineData(RedisMode.Sentinel, 6)]
    [InlineData(RedisMode.Cluster, 7)]
    [InlineData(RedisMode.Raft, 6)]
    [InlineData(null, 7)]
    [Trait("Tier", "Nightly")]
    public Task RedisLib_passes_every_scenario_that_applies_to_a_topology(RedisMode? mode, int scenarios) => AssertRedisLibPassesAsync(
        scenarios,
        builder => (mode is { } known ? TestTopologies.Add(builder, known) : builder.AddAzureManagedRedisEmulator("cache"))
            .WithSpareNodes(1));

    [Fact]
    [Trait("Tier", "Nightly")]
    public Task Every_scenario_works_on_RaftNode() => AssertRedisLibPassesAsync(8, builder => AddServer(builder).WithRaftNode());

    [ServerFact(CurrentServers.Redis)]
    [Trait("Tier", "Nightly")]
    public Task Every_scenario_works_on_the_current_Redis() =>
        AssertRedisLibPassesAsync(8, builder => AddServer(builder).WithExecutable(CurrentServers.Find(CurrentServers.Redis)!));

    [ServerFact(CurrentServers.Valkey)]
    [Trait("Tier", "Nightly")]
    public Task Every_scenario_works_on_the_current_Valkey() =>
        AssertRedisLibPassesAsync(8, builder => AddServer(builder).WithExecutable(CurrentServers.Find(CurrentServers.Valkey)!));

    private static IResourceBuilder<RedisTopologyResource> AddServer(IDistributedApplicationBuilder builder) =>
        builder.AddRedis("cache").WithFaultInjection().AsTopology();

    private static async Task AssertRedisLibPassesAsync(
        int scenarios, Func<IDistributedApplicationBuilder, IResourceBuilder<RedisTopologyResource>> add)
    {
        await using var application = await RedisTopologies.Testing.TestApplication.StartAsync(
            builder => add(builder).WithRuntime(RedisRuntime.Process).WithFaultInjection());
        var cache = application.Topology("cache");
        await using var redis = RedisConnection.Create(cache.Options);

        var report = await cache.DrillAsync(options => options.Traffic = token =>
            Task.WhenAll("abc".Select(async key => await redis.WriteAsync($"{key}", "1"u8.ToArray(), cancellationToken: token))));

        report.AssertPassed();
        Assert.Equal(scenarios, report.Results.Count);
        await cache.WaitUntilHealthyAsync();
    }
}

using System.Collections.Concurrent;
using System.Net.Sockets;
using RedisLib;
using RedisLib.Connections;
using RedisLib.IntegrationTests;
using RedisTopologies;
using RedisTopologies.Hosting.Drills.Scenarios;

namespace Hosting.Tests.Drills;

[Trait("Duration", "Long")]
public sealed class DrillScenarioTests
{
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(3);

    /// <summary>The duration of the baseline. Each third has three writes, so one late write doesn't make the traffic irregular.</summary>
    private static readonly TimeSpan Baseline = TimeSpan.FromSeconds(9);

    private static readonly string[] SkippedOnOneServer = ["primary-crash", "node-replacement"];

    [Fact]
    [Trait("Tier", "Nightly")]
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
            [.. DrillScenario.All, new(new Harmless())],
            drill => (drill.Traffic, drill.Baseline, drill.OutageDuration) = (WriteAsync, Baseline, Shortest));

        // A scenario passes only if it proves that its fault took effect.
        report.AssertResults("(traffic) harmless Inconclusive");
        Assert.Equal([.. SkippedOnOneServer, "harmless"], report.Scenarios.Where(one => one.Proof is null).Select(one => one.Name));
        Assert.True(report.Results.Single(result => result.Scenario == "slow-redis").Impact!.IsAffected);
        Message.Names(string.Join('\n', errors), "READONLY", "LOADING", "OOM", "WRONGPASS");
        Assert.Contains(report.Warnings, warning => warning.Contains("empty-restart: kept.", StringComparison.Ordinal));
        Assert.Equal(["kept"], (await application.Cache.Nodes[0].AskAsync("KEYS", "*")).AsArray().Select(key => key.AsString()));
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public Task A_cluster_survives_a_crash_and_the_replacement_of_a_node() => AssertRedisLibPassesAsync(
        skipped: [],
        builder => TestTopologies.Add(builder, RedisMode.Cluster).WithSpareNodes(1).WithDrill(drill =>
        {
            (drill.Baseline, drill.OutageDuration) = (Baseline, 3 * Shortest);
            drill.Scenarios = [DrillScenario.PrimaryCrash, DrillScenario.NodeReplacement];
        }));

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
    [InlineData(RedisMode.MasterReplica, "node-replacement")]
    [InlineData(RedisMode.Sentinel, "node-replacement")]
    [InlineData(RedisMode.Cluster)]
    [InlineData(RedisMode.Raft, "node-replacement")]
    [InlineData(null, new string[0])]
    [Trait("Tier", "Nightly")]
    public Task RedisLib_passes_every_scenario_of_a_topology(RedisMode? mode, params string[] skipped) => AssertRedisLibPassesAsync(
        ["demoted-primary", "empty-restart", .. skipped],
        builder => (mode is { } known ? TestTopologies.Add(builder, known) : builder.AddAzureManagedRedisEmulator("cache"))
            .WithSpareNodes(1));

    [Fact]
    [Trait("Tier", "Nightly")]
    public Task Every_scenario_works_on_RaftNode() =>
        AssertRedisLibPassesAsync(SkippedOnOneServer, builder => AddServer(builder).WithRaftNode());

    [ServerFact(CurrentServers.Redis)]
    [Trait("Tier", "Nightly")]
    public Task Every_scenario_works_on_the_current_Redis() => AssertRedisLibPassesAsync(
        SkippedOnOneServer, builder => AddServer(builder).WithExecutable(CurrentServers.Find(CurrentServers.Redis)!));

    [ServerFact(CurrentServers.Valkey)]
    [Trait("Tier", "Nightly")]
    public Task Every_scenario_works_on_the_current_Valkey() => AssertRedisLibPassesAsync(
        SkippedOnOneServer, builder => AddServer(builder).WithExecutable(CurrentServers.Find(CurrentServers.Valkey)!));

    private static IResourceBuilder<RedisTopologyResource> AddServer(IDistributedApplicationBuilder builder) =>
        builder.AddRedis("cache").WithFaultInjection().AsTopology();

    private static async Task AssertRedisLibPassesAsync(
        string[] skipped, Func<IDistributedApplicationBuilder, IResourceBuilder<RedisTopologyResource>> add)
    {
        await using var application = await RedisTopologies.Testing.TestApplication.StartAsync(
            builder => add(builder).WithRuntime(RedisRuntime.Process).WithFaultInjection());
        var cache = application.Topology("cache");
        await using var redis = RedisConnection.Create(cache.Options);

        var report = await cache.DrillAsync(options => options.Traffic = token =>
            Task.WhenAll("abc".Select(async key => await redis.WriteAsync($"{key}", "1"u8.ToArray(), cancellationToken: token))));

        report.AssertPassed();
        Assert.Equal(skipped, report.Scenarios.Where(one => one.Proof is null).Select(one => one.Name));
        Assert.Equal(report.Scenarios.Select(one => one.Name).Except(skipped), report.Results.Select(result => result.Scenario));

        // The traffic is independent evidence, because no client can hide these faults. Only Raft can fail over between two calls.
        var disruptive = report.Results.Where(result => result.Scenario is "outage" or "slow-redis"
            || (result.Scenario == "primary-crash" && cache.Resource is not RedisRaftResource)).ToArray();
        Assert.NotEmpty(disruptive);
        Assert.All(disruptive, result => Assert.True(result.Impact!.IsAffected, $"{result.Scenario} affected no write:\n{report}"));
        await cache.WaitUntilHealthyAsync();
    }

    private sealed class Harmless() : Scenario("harmless", "An outage whose injection is missing.")
    {
        public override async Task<Proof> RunAsync(ScenarioContext context) =>
            new(await (await context.ConnectAsync()).WasClosedAsync(), "A connection was closed.");
    }
}

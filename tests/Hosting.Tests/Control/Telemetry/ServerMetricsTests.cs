using Microsoft.Extensions.DependencyInjection;
using RedisLib.IntegrationTests;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Control.Status;
using TestServers;

namespace Hosting.Tests.Control.Telemetry;

/// <summary>Compares the metrics with the <c>INFO</c> replies of real servers.</summary>
[Trait("Duration", "Long")]
public sealed class ServerMetricsTests
{
    [Fact]
    public Task The_metrics_match_Redis() => AssertMetricsAsync("measured-redis", (builder, name) => builder.AddRedisServer(name));

    [Fact]
    [Trait("Tier", "Nightly")]
    public Task The_metrics_match_RaftNode() => AssertMetricsAsync("measured-raftnode", (builder, name) => builder.AddRaftNodeServer(name));

    [ServerFact(CurrentServers.Redis)]
    public Task The_metrics_match_current_Redis() => AssertMetricsAsync(
        "measured-current", (builder, name) => builder.AddRedisServer(name).WithExecutable(CurrentServers.Find(CurrentServers.Redis)!));

    [ServerFact(CurrentServers.Valkey)]
    [Trait("Tier", "Nightly")]
    public Task The_metrics_match_Valkey() => AssertMetricsAsync(
        "measured-valkey", (builder, name) => builder.AddRedisServer(name).WithExecutable(CurrentServers.Find(CurrentServers.Valkey)!));

    [Fact]
    public async Task A_slow_command_is_logged_without_its_arguments()
    {
        await using var application = await TestApplication.StartAsync(builder =>
            builder.AddRedisServer("cache").WithRedisConfiguration("slowlog-log-slower-than", "20000"));
        await application.RunAsync("cache-1", "EVAL", "for i = 1, 3e7 do end -- zebra", 1, "zebra");

        var lines = application.Services.GetRequiredService<ResourceLoggerService>().WatchAsync("cache").SelectMany(batch => batch);
        var line = await lines.FirstAsync(one => one.Content.Contains("slow command", StringComparison.Ordinal), application.Deadline);

        Assert.Matches(@"cache: slow command: EVAL took [\d.]+ ms on cache-1\.$", line.Content);
    }

    private static async Task AssertMetricsAsync(
        string name, Func<IDistributedApplicationBuilder, string, IResourceBuilder<RedisServerResource>> add)
    {
        const int MemoryLimit = 8_000_000;
        using var telemetry = new RecordedTelemetry(name);
        await using var application = await TestApplication.StartAsync(builder => add(builder, name));
        var node = $"{name}-1";
        await application.RunAsync(node, "CONFIG", "SET", "maxmemory", MemoryLimit, "maxmemory-policy", "allkeys-random");
        for (var i = 0; i < 150; i++)
        {
            await application.RunAsync(node, "SET", $"key:{i}", new string('x', 100_000), "EX", 1000);
            await application.RunAsync(node, "GET", i % 3 == 0 ? "missing" : $"key:{i}");
        }

        await telemetry.WaitForValueAsync(MemoryLimit, "redis.maxmemory");

        // Without a limit, the polls can't cause further evictions.
        await application.RunAsync(node, "CONFIG", "SET", "maxmemory", 0);
        var info = ReplyFields.ParseInfo(await application.RunAsync(node, "INFO", "stats", "keyspace", "commandstats"));
        var time = ReplyFields.ParseList(info["cmdstat_set"]).GetNumber("usec");
        Assert.All(["keyspace_hits", "keyspace_misses", "evicted_keys"], field => Assert.True(info.GetNumber(field) > 0, field));
        await telemetry.WaitForValueAsync(150, "redis.cmd.calls", "cmd=get", $"redis.node={node}");
        await telemetry.WaitForValueAsync(time, "redis.cmd.usec", "cmd=set");
        await telemetry.WaitForValueAsync(info.GetNumber("keyspace_hits"), "redis.keyspace.hits");
        await telemetry.WaitForValueAsync(info.GetNumber("keyspace_misses"), "redis.keyspace.misses");
        await telemetry.WaitForValueAsync(info.GetNumber("evicted_keys"), "redis.keys.evicted");
        await telemetry.WaitForValueAsync(info.GetDatabaseCounts("expires").Single().Count, "redis.db.expires", "db=0");
        Assert.Equal(1, telemetry.Read("redis.role", "role=primary"));

        await application.ExecuteAsync(node, CommandNames.Kill);
        await application.WaitForRoleAsync(node, NodeStatus.UnresponsiveRole);
        await application.ExecuteAsync(node, KnownResourceCommands.StartCommand);
        await application.WaitForRoleAsync(node, "master");
        await application.RunAsync(node, "GET", "missing");
        await telemetry.WaitForValueAsync(151, "redis.cmd.calls", "cmd=get");
        await telemetry.WaitForValueAsync(info.GetNumber("keyspace_misses") + 1, "redis.keyspace.misses");
        var (hits, misses) = (info.GetNumber("keyspace_hits"), info.GetNumber("keyspace_misses") + 1);
        await Eventually.Is(() => telemetry.Read("redis.keyspace.hits") == hits && telemetry.HitRatio == (double)hits / (hits + misses));
        await telemetry.WaitForSpanAsync($"outage: {node} was killed");
        Assert.Equal(0, telemetry.Read("redis.failovers"));
    }
}

using RedisLib;
using RedisTopologies.Testing;
using TestServers;
using Kit = RedisTopologies.Testing.TestApplication;

namespace Hosting.Tests.Topologies.Replication;

/// <summary>Tests a master-replica topology that runs on RaftNode.</summary>
[Trait("Duration", "Long")]
public sealed class RaftNodeReplicationTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task Data_survives_planned_and_forced_failovers_a_restart_and_a_switch_to_Redis()
    {
        using var data = new TemporaryDirectory();
        Task<Kit> StartAsync(bool onRaftNode) => Kit.StartAsync(builder => builder.AddRedisReplication("cache")
            .WithRaftNode(onRaftNode).WithRuntime(RedisRuntime.Process).WithPersistence().WithDataDirectory(data.Path));

        await using (var application = await StartAsync(onRaftNode: true))
        {
            var cache = application.Topology("cache");
            Assert.Contains("RaftNode", (await cache.Nodes[0].AskAsync("INFO", "server")).AsString(), StringComparison.OrdinalIgnoreCase);
            await AddKeyAsync(cache, 1);

            await cache.FailOverAsync();
            await AddKeyAsync(cache, 2);
            Assert.NotSame(cache.Nodes[0], await cache.PrimaryAsync());

            await (await cache.PrimaryAsync()).KillAsync();
            await cache.FailOverAsync();
            await cache.RecoverAsync();
            await AddKeyAsync(cache, 3);

            await application.ExecuteAsync(cache.Resource, "restart-all");
            await application.ExecuteAsync(cache.Resource, "show-replication");
            await AddKeyAsync(cache, 4);
            await cache.WaitUntilAsync(_ => cache.Nodes.All(node =>
                application.GetState(node.Resource)!.Properties.Any(property => property is { Name: "redis.keys", Value: "4" })));
        }

        await using var onRedis = await StartAsync(onRaftNode: false);
        await AddKeyAsync(onRedis.Topology("cache"), 5);
    }

    /// <summary>Writes the next numbered key and waits until every node has all the keys written so far.</summary>
    private static async Task AddKeyAsync(TestTopology cache, int number)
    {
        await using var redis = RedisConnection.Create(cache.Options with { OperationTimeout = WaitTimeout, CommandTimeout = WaitTimeout });
        await redis.WriteAsync($"key-{number}", "value"u8.ToArray());
        foreach (var node in cache.Nodes)
        {
            await Eventually.Is(async () => (await node.AskAsync("DBSIZE")).AsInt64() == number, WaitTimeout, $"{node} has {number} keys");
        }

        await cache.WaitUntilHealthyAsync();
    }
}

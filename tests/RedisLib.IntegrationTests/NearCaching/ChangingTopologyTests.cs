using RedisLib.IntegrationTests.Modes;
using RedisLib.Slots;
using TestServers;

namespace RedisLib.IntegrationTests.NearCaching;

public sealed class ChangingTopologyTests
{
    [Theory]
    [InlineData(RedisMode.MasterReplica)]
    [InlineData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Cluster)]
    [Trait("Duration", "Long")]
    public async Task The_cache_follows_a_failover(RedisMode mode)
    {
        await using var topology = await FormedTopology.CreateAsync(mode);
        await using var reader = FormedTopology.OptionsFor(topology.Servers).ConnectWithNearCache();
        await reader.RunAsync("SET", "after", "1");
        await reader.WaitUntilCachedAsync("after", "1");
        var before = await reader.ReadAsync("after");

        if (mode == RedisMode.MasterReplica)
        {
            await topology.Administrator.FailOverAsync(replica: null, CancellationToken.None);
        }
        else
        {
            // Wait for the write to replicate, because a cluster replica that hasn't received any writes isn't promoted.
            await Eventually.Is(async () => await topology.Connection.ReadAsync("after") is { Text: "1" } read
                && read.ServedBy != before.ServedBy);
            await topology.Server(before.ServedBy).KillAsync();
        }

        // A demoted master replicates the new value, and the reader may cache it from there until the next topology refresh.
        var master = await topology.WriteToAnotherMasterAsync(before.ServedBy);
        await Eventually.Is(
            async () => await reader.ReadAsync("after") is { IsLocal: true, Text: "2" } read && read.ServedBy == master,
            TimeSpan.FromSeconds(60),
            "the near cache has the new value from the new master");
    }

    [Fact]
    public async Task The_cache_sees_keys_that_are_moved_or_created_during_a_slot_migration()
    {
        var servers = await ClusterServers.StartAsync(configLines: "cluster-replica-no-failover yes");
        await using var topology = await FormedTopology.CreateAsync(servers, options => options.WithLongTimeouts());
        await using var reader = FormedTopology.OptionsFor(servers).ConnectWithNearCache();
        await topology.WriteAsync("{a}moved", "old");
        await reader.WaitUntilCachedAsync("{a}moved", "old");
        await reader.WaitUntilCachedAsync("{a}made", null);

        var slot = HashSlot.Of("{a}");
        var (source, target) = await servers.OpenSlotAsync(slot);
        await topology.RunAsync(source, RedisCommand.Create("MIGRATE", target.Host, target.Port, "{a}moved", 0, 30_000));
        foreach (var key in new[] { "{a}moved", "{a}made" })
        {
            await topology.WriteAsync(key, "new");
            await Eventually.Is(async () => (await reader.ReadAsync(key)).Text == "new");
        }

        var id = (await topology.RunAsync(target, RedisCommand.Create("CLUSTER", "MYID"))).AsString();
        await topology.RunAsync(target, RedisCommand.Create("CLUSTER", "SETSLOT", slot, "NODE", id));
        await reader.WaitUntilCachedAsync("{a}moved", "new");
        await topology.WriteAsync("{a}moved", "newest");
        await reader.WaitUntilCachedAsync("{a}moved", "newest");
    }
}

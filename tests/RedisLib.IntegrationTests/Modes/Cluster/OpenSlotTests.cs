using RedisLib.Administration;
using RedisLib.Slots;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Cluster;

/// <summary>
/// Tests a slot that is in the middle of a migration. The slot's keys are split between two masters, and the replicas are unaware of the
/// migration.
/// </summary>
public sealed class OpenSlotTests
{
    private const string Tag = "{open}";

    [Fact]
    public async Task A_key_in_a_migrating_slot_is_found_on_either_master()
    {
        var servers = await ClusterServers.StartAsync();
        await using var topology = await FormedTopology.CreateAsync(servers, TestTimeouts.WithLongTimeouts);
        await topology.WriteAsync($"{Tag}before", "stays");
        var (source, target) = await servers.OpenSlotAsync(HashSlot.Of(Tag));

        Assert.Equal(target, (await topology.WriteAsync($"{Tag}after", "is elsewhere")).ServedBy);

        // Repeat the reads so that they are likely to reach both the replica that lacks the key and the master that redirects the request.
        for (var i = 0; i < 20; i++)
        {
            Assert.Equal("is elsewhere", (await topology.Connection.ReadAsync($"{Tag}after")).Text);
            Assert.Equal("is elsewhere", (await topology.Connection.ReadRandomAsync($"{Tag}after")).Text);
            Assert.Null((await topology.Connection.ReadRandomAsync($"{Tag}nowhere")).Value);
        }

        ReadResult before = default;
        await Eventually.Is(async () => (before = await topology.Connection.ReadAsync($"{Tag}before")).ServedBy != source);
        Assert.Equal("stays", before.Text);
    }

    [Fact]
    public async Task A_migrating_slot_is_reported_until_it_is_stable()
    {
        var servers = await ClusterServers.StartAsync();
        await using var topology = await FormedTopology.CreateAsync(servers, TestTimeouts.WithLongTimeouts);
        var slot = HashSlot.Of(Tag);
        await Eventually.Is(async () => (await topology.Connection.DescribeAsync()).Health == TopologyHealth.Healthy);
        var (source, target) = await servers.OpenSlotAsync(slot);

        var open = await topology.Connection.DescribeAsync();
        await topology.RunAsync(source, RedisCommand.Create("CLUSTER", "SETSLOT", slot, "STABLE"));
        await topology.RunAsync(target, RedisCommand.Create("CLUSTER", "SETSLOT", slot, "STABLE"));

        Assert.Equal(TopologyHealth.Degraded, open.Health);
        Assert.StartsWith($"{source}: is migrating slots to {target} ({slot})", Assert.Single(open.Problems), StringComparison.Ordinal);
        Assert.Equal(TopologyHealth.Healthy, (await topology.Connection.DescribeAsync()).Health);
    }

    [Fact]
    public async Task A_replica_reports_a_missing_key_while_its_master_is_dead()
    {
        await using var topology = await FormedTopology.CreateAsync(await ClusterServers.StartAsync());
        var master = (await topology.WriteAsync(Tag, "value")).ServedBy;
        await Eventually.Is(async () => (await topology.Connection.ReadAsync(Tag)).ServedBy != master);

        await topology.Server(master).KillAsync();

        Assert.Null((await topology.Connection.ReadAsync($"{Tag}nowhere")).Value);
    }
}

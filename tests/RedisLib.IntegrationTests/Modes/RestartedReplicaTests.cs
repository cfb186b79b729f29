using TestServers;

namespace RedisLib.IntegrationTests.Modes;

public sealed class RestartedReplicaTests
{
    [Fact]
    public async Task A_replica_that_restarts_empty_is_not_read_while_an_unresponsive_node_delays_the_refresh()
    {
        await using var topology = await FormedTopology.CreateAsync(RedisMode.MasterReplica);
        await topology.WaitForReplicationAsync();
        await using var reader = RedisConnection.Create(
            FormedTopology.OptionsFor(topology.Servers).WithLongTimeouts() with { ReadFrom = ReadPreference.Replica });
        var (master, paused, restarted) = (topology.Servers.DataNodes[0], topology.Servers.DataNodes[1], topology.Servers.DataNodes[2]);
        await Eventually.Is(() => reader.ReplicaEndpoint == paused.Endpoint);
        paused.Pause();
        await Eventually.Is(() => reader.ReplicaEndpoint == restarted.Endpoint && reader.MasterEndpoint == master.Endpoint);

        await restarted.KillAsync();
        await using var empty = await RedisProcess.StartAsync(new RedisProcessOptions { Port = restarted.Endpoint.Port });

        var values = new HashSet<string?>();
        await Eventually.Is(async () =>
        {
            values.Add((await reader.ReadAsync("everywhere")).Text);
            return reader.ReplicaEndpoint is null;
        });
        Assert.Equal(["1"], values);
    }
}

using RedisLib.Administration;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.MasterReplica;

/// <summary>Tests connecting through a single address that forwards to the current master.</summary>
public sealed class SharedAddressTests
{
    [Fact]
    public async Task Writes_follow_the_address_to_another_master()
    {
        await using var topology = await FormedTopology.CreateAsync(await MasterReplicaServers.StartAsync(replicas: 1));
        await using var address = new TcpProxy(topology.Servers.DataNodes[0].Endpoint);
        await using var connection = RedisConnection.Create(
            FormedTopology.OptionsFor(topology.Servers) with { Endpoints = [address.Endpoint] });
        await connection.WriteAsync("before", "value"u8.ToArray());
        Assert.Equal(TopologyHealth.Healthy, (await connection.DescribeAsync()).Health);

        var master = (await topology.Administrator.FailOverAsync(null, CancellationToken.None)).NewMaster;
        address.Target = master;
        await Eventually.Is(async () => (await connection.WriteAsync("after", "value"u8.ToArray())).ServedBy == address.Endpoint);

        Assert.Equal("value", (await topology.RunAsync(master, RedisCommand.Create("GET", "after"))).AsString());
    }
}

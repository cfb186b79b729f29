using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using StackExchange.Redis;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Cluster;

public sealed class FailoverAnnouncementTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public async Task StackExchange_Redis_detects_the_new_master_even_if_it_was_refreshing_its_topology_during_the_failover()
    {
        await using var servers = await ClusterServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var endpoints = string.Join(',', servers.DataNodes.Select(node => node.Endpoint));
        var options = ConfigurationOptions.Parse($"{endpoints},configCheckSeconds=0,keepAlive=3600,connectTimeout=3000");
        options.ReconnectRetryPolicy = new LinearRetry(60_000);
        await using var client = await ConnectionMultiplexer.ConnectAsync(options);
        var replicas = servers.DataNodes.Where(node => client.GetServer($"{node.Endpoint}").IsReplica).ToArray();
        var (target, dead) = (client.GetServer($"{replicas[0].Endpoint}"), client.GetServer($"{replicas[1].Endpoint}"));
        await replicas[1].KillAsync();
        await Eventually.Is(() => !dead.IsConnected);

        // A refresh waits for the dead node until the connect timeout. If one is already running, this call does nothing.
        var refresh = client.ReconfigureAsync("test");
        await administrator.FailOverAsync(replicas[0].Endpoint, CancellationToken.None);
        await refresh;

        await Eventually.Is(() => !target.IsReplica);
    }

    [Fact]
    public async Task The_notification_is_repeated_even_if_the_new_master_is_slow_to_accept_a_connection()
    {
        await using var servers = await ClusterServers.StartAsync(masters: 1, replicasPerMaster: 0);
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        var master = servers.DataNodes[0].Endpoint;
        await nodes[master].WaitUntilConnectedAsync();

        await FailoverAnnouncement.PublishAsync(nodes, master, CancellationToken.None);
        await nodes[master].ExecuteAsync(RedisCommand.Create("CLIENT", "PAUSE", 400, "ALL"));

        await Eventually.Is(async () => !(await nodes[master].ExecuteAsync(RedisCommand.Create("INFO", "commandstats"))).AsString()
            .Contains("cmdstat_publish:calls=1,", StringComparison.Ordinal));
    }
}

using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.IntegrationTests.Migration;
using RedisLib.Modes.Sentinel;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Sentinel;

/// <summary>Tests that a delayed administrator doesn't undo a failover that the sentinels have performed in the meantime.</summary>
public sealed class OvertakenChangeTests
{
    [Fact]
    public async Task A_master_that_has_been_replaced_is_not_announced()
    {
        await using var servers = await SentinelServers.StartAsync(replicas: 1);
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await using var administrator = new SentinelAdministrator(servers.Specification, nodes);
        await administrator.FormAsync(CancellationToken.None);
        var outdated = await new SentinelSteps(servers.Specification, nodes).ReadAsync(CancellationToken.None);
        var result = await administrator.FailOverAsync(null, CancellationToken.None);

        await new SentinelHello(servers.Specification, nodes).AnnounceAsync(result.OldMaster, outdated, _ => true);

        foreach (var sentinel in nodes.Sentinels)
        {
            var reply = await nodes[sentinel].ExecuteAsync(RedisCommand.Create("SENTINEL", "MASTER", SentinelServers.ServiceName));
            Assert.Equal(result.NewMaster, SentinelInstance.Parse(reply).Endpoint);
        }
    }

    /// <summary>The test promotes the replica as a sentinel does, just before it receives the specified command.</summary>
    [Theory]
    [InlineData("REPLICAOF", false)]
    [InlineData("EXEC", true)]
    [InlineData(null, false)]
    public async Task A_replica_is_repointed_unless_it_has_been_promoted(string? promotedBefore, bool disconnects)
    {
        await using var servers = await SentinelServers.StartAsync(sentinels: 1);
        var (old, successor, replica) = (servers.DataNodes[0].Endpoint, servers.DataNodes[1].Endpoint, servers.DataNodes[2]);
        await replica.SendAsync("REPLICAOF", old.Host, old.Port);
        var report = new DataNodeReport(replica.Endpoint, RoleReply.ParseInfo(await replica.SendAsync("INFO", "replication")), null);
        await using var proxy = new TcpProxy(replica.Endpoint);
        await using var nodes = new AdministeredNodes(
            servers.Specification with { ConnectTo = new Dictionary<RedisEndpoint, RedisEndpoint> { [replica.Endpoint] = proxy.Endpoint } },
            NullLoggerFactory.Instance);
        await nodes.WaitUntilReadyAsync(nodes.DataNodes, CancellationToken.None);
        if (promotedBefore is not null)
        {
            proxy.Arm(promotedBefore, afterReply: false, async () =>
            {
                await replica.SendAsync("SLAVEOF", "NO", "ONE");
                await (disconnects ? replica.SendAsync("CLIENT", "KILL", "TYPE", "normal") : Task.CompletedTask);
            });
        }

        await new ReplicaRepointing(nodes).RepointAsync([report], successor);

        var role = RoleReply.ParseInfo(await replica.SendAsync("INFO", "replication"))!;
        Assert.Equal(promotedBefore is null ? successor : null, role.Master);
    }
}

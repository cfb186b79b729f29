using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.MasterReplica;

/// <summary>Tests a planned failover in which the connection between the master and its replica is reset.</summary>
public sealed class HandoverTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_broken_promotion_leaves_one_master_and_reports_which(bool isDelivered)
    {
        await using var master = await RedisProcess.StartAsync("repl-diskless-sync-delay 0");
        await using var replica = await RedisProcess.StartAsync("repl-diskless-sync-delay 0");
        await using var proxy = new TcpProxy(replica.Endpoint);
        var specification = new TopologySpecification
        {
            Mode = RedisMode.MasterReplica,
            DataNodes = [new(master.Endpoint), new(proxy.Endpoint)],
            ConnectTo = new Dictionary<RedisEndpoint, RedisEndpoint> { [proxy.Endpoint] = replica.Endpoint },
        };
        await using var nodes = new AdministeredNodes(specification, NullLoggerFactory.Instance);
        await nodes.WaitUntilReadyAsync(nodes.DataNodes, CancellationToken.None);
        await nodes[proxy.Endpoint].ExecuteAsync(RedisCommand.Create("CONFIG", "SET", "replica-announce-port", proxy.Endpoint.Port));
        var formation = new ReplicationFormation(specification, nodes);
        await formation.FollowAsync(master.Endpoint, CancellationToken.None);
        await formation.WaitUntilSyncedAsync(master.Endpoint, AdministeredNodes.StepTimeout, CancellationToken.None);
        proxy.Arm("FAILOVER", afterReply: isDelivered, () =>
        {
            proxy.ResetAll();
            return Task.CompletedTask;
        });

        var isSwapped = await new Handover(specification, nodes)
            .TryRunAsync(new(master.Endpoint, proxy.Endpoint, Epoch: 0), Handover.CatchUpTimeout);

        var roles = await nodes.ReadRolesAsync(CancellationToken.None);
        Assert.Matches("FAILOVER to .* aborted", master.Log);
        Assert.Equal(isDelivered, isSwapped);
        Assert.Equal(isDelivered ? proxy.Endpoint : master.Endpoint, ReplicationFormation.GetSingleMaster(roles)?.Endpoint);
    }
}

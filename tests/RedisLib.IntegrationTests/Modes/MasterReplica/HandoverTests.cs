using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.MasterReplica;

/// <summary>Tests a planned failover in which the connection between the master and its replica fails.</summary>
public sealed class HandoverTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task A_broken_promotion_leaves_one_master_and_reports_it(bool isDelivered) => RunAsync(async (master, proxy, nodes, handOver) =>
    {
        proxy.Arm("FAILOVER", afterReply: isDelivered, () =>
        {
            proxy.ResetAll();
            return Task.CompletedTask;
        });

        var isSwapped = await handOver();

        var roles = await nodes.ReadRolesAsync(CancellationToken.None);
        Assert.Matches("FAILOVER to .* aborted", master.Log);
        Assert.Equal(isDelivered, isSwapped);
        Assert.Equal(isDelivered ? proxy.Endpoint : master.Endpoint, ReplicationFormation.GetSingleMaster(roles)?.Endpoint);
    });

    [Fact]
    [Trait("Duration", "Long")]
    public Task The_old_master_cannot_resume_after_an_unconfirmed_promotion() => RunAsync(async (master, proxy, nodes, handOver) =>
    {
        var release = new TaskCompletionSource();
        proxy.Arm("FAILOVER", afterReply: true, () => release.Task);
        await Record.ExceptionAsync(handOver);

        proxy.ResetAll();
        release.SetResult();

        await Eventually.Is(() => master.Log.Contains("aborted", StringComparison.Ordinal));
        var roles = await nodes.ReadRolesAsync(CancellationToken.None);
        Assert.Equal(proxy.Endpoint, ReplicationFormation.GetSingleMaster(roles)?.Endpoint);
    });

    [Fact]
    public Task A_master_that_cannot_pause_writes_keeps_its_role() => RunAsync(async (master, _, nodes, handOver) =>
    {
        await nodes[master.Endpoint].ExecuteAsync(RedisCommand.Create("ACL", "SETUSER", "default", "-client|pause"));

        var error = await Assert.ThrowsAsync<RedisAdministrationException>(handOver);

        Assert.Matches(@"client\|pause.*allow it and try again", error.Message);
        var roles = await nodes.ReadRolesAsync(CancellationToken.None);
        Assert.Equal(master.Endpoint, ReplicationFormation.GetSingleMaster(roles)?.Endpoint);
    });

    /// <summary>Starts a master and a replica behind a proxy, and runs a test. The test's last argument performs the failover.</summary>
    private static async Task RunAsync(Func<RedisProcess, TcpProxy, AdministeredNodes, Func<Task<bool>>, Task> test)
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
        var formation = new ReplicationFormation(nodes);
        await formation.FollowAsync(master.Endpoint, CancellationToken.None);
        await formation.WaitUntilSyncedAsync(master.Endpoint, AdministeredNodes.StepTimeout, CancellationToken.None);
        var intent = new PromotionIntent(master.Endpoint, proxy.Endpoint, Epoch: 0);
        await test(master, proxy, nodes, () => new Handover(nodes).TryRunAsync(intent, Handover.CatchUpTimeout));
    }
}

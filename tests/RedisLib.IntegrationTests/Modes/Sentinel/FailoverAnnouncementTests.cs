using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Modes.Sentinel;
using StackExchange.Redis;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Sentinel;

/// <summary>
/// Tests that clients are notified of a Sentinel failover. The tests use the version of StackExchange.Redis that Microsoft's cache package
/// depends on, which doesn't check a replica's role when the sentinels announce its promotion.
/// </summary>
public sealed class FailoverAnnouncementTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public async Task StackExchange_Redis_detects_the_new_master_without_its_periodic_role_check()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification with { DownAfter = TimeSpan.FromMinutes(1) });
        await administrator.FormAsync(CancellationToken.None);
        var sentinels = string.Join(',', servers.Sentinels.Select(node => node.Endpoint));
        await using var client = await ConnectionMultiplexer.ConnectAsync(
            $"{sentinels},serviceName={SentinelServers.ServiceName},configCheckSeconds=0,keepAlive=3600");
        var target = servers.DataNodes[1].Endpoint;

        await administrator.FailOverAsync(target, CancellationToken.None);

        await Eventually.Is(() => !client.GetServer($"{target}").IsReplica);
        Assert.True(await client.GetDatabase().StringSetAsync("key", "value"));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Forming_again_notifies_clients_repeatedly_if_it_finishes_a_failover()
    {
        // Ten messages span more than a client's connect timeout of 5 seconds, so a reconnecting client receives at least one.
        const int ExpectedMessages = 10;
        await using var servers = await SentinelServers.StartAsync();
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await using var administrator = new SentinelAdministrator(servers.Specification, nodes);
        await administrator.FormAsync(CancellationToken.None);
        var (old, successor) = (nodes.DataNodes[0], nodes.DataNodes[1]);
        await using var client = await ConnectionMultiplexer.ConnectAsync($"{successor},configChannel=");
        var messages = await client.GetSubscriber().SubscribeAsync(RedisChannel.Literal("__Booksleeve_MasterChanged"));
        Assert.True(await new Handover(nodes).TryRunAsync(new(old, successor, 0), Handover.CatchUpTimeout));

        await administrator.FormAsync(CancellationToken.None);

        await Eventually.Is(() => messages.TryGetCount(out var count) && count >= ExpectedMessages);
    }
}

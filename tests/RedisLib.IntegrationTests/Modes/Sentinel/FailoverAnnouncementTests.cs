using RedisLib.Administration;
using StackExchange.Redis;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Sentinel;

/// <summary>
/// Uses the version of StackExchange.Redis that Microsoft's cache package brings in. It doesn't check the role of a replica when the
/// sentinels announce its promotion.
/// </summary>
public sealed class FailoverAnnouncementTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Duration", "Long")]
    public async Task StackExchange_Redis_detects_the_new_master_without_its_periodic_role_check(bool isMasterDown)
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification with { DownAfter = TimeSpan.FromMinutes(1) });
        await administrator.FormAsync(CancellationToken.None);
        var sentinels = string.Join(',', servers.Sentinels.Select(node => node.Endpoint));
        await using var client = await ConnectionMultiplexer.ConnectAsync(
            $"{sentinels},serviceName={SentinelServers.ServiceName},configCheckSeconds=0,keepAlive=3600");
        var target = servers.DataNodes[1].Endpoint;

        if (isMasterDown)
        {
            await servers.DataNodes[0].KillAsync();
            await ((IRecoveryAdministrator)administrator).PromoteAsync(target, CancellationToken.None);
        }
        else
        {
            await administrator.FailOverAsync(target, CancellationToken.None);
        }

        await Eventually.Is(() => !client.GetServer($"{target}").IsReplica);
        Assert.True(await client.GetDatabase().StringSetAsync("key", "value"));
    }
}

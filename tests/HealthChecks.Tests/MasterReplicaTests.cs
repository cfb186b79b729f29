using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib.Administration;
using TestServers;

namespace HealthChecks.Tests;

public sealed class MasterReplicaTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_app_is_healthy_exactly_while_a_primary_responds()
    {
        await using var servers = await MasterReplicaServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var (primary, successor, replica) = (servers.DataNodes[0], servers.DataNodes[1], servers.DataNodes[2]);
        using var app = ClientApp.Create(servers.DataNodes.Select(node => node.Endpoint));
        await app.WaitUntilAsync(HealthStatus.Healthy);

        await replica.KillAsync();
        await app.WaitUntilHealthyWithoutAsync(replica.Endpoint);

        primary.Pause();
        Assert.Equal(HealthStatus.Unhealthy, (await app.CheckAsync()).Status);
        await primary.KillAsync();
        Assert.Equal(HealthStatus.Unhealthy, (await app.CheckAsync()).Status);

        await administrator.FailOverAsync(successor.Endpoint, CancellationToken.None);
        await app.WaitUntilHealthyWithoutAsync(primary.Endpoint);

        await successor.KillAsync();
        Assert.Equal(HealthStatus.Unhealthy, (await app.CheckAsync()).Status);

        await successor.RestartAsync();
        await app.WaitUntilAsync(HealthStatus.Healthy);
    }
}

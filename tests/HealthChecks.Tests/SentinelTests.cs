using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib.Administration;
using TestServers;

namespace HealthChecks.Tests;

public sealed class SentinelTests
{
    [Fact]
    public async Task The_app_is_healthy_exactly_while_a_primary_responds()
    {
        await using var servers = await SentinelServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var (primary, successor, replica) = (servers.DataNodes[0], servers.DataNodes[1], servers.DataNodes[2]);
        using var app = ClientApp.Create(servers.Sentinels.Select(node => node.Endpoint), $",serviceName={SentinelServers.ServiceName}");
        await app.WaitUntilAsync(HealthStatus.Healthy);

        await replica.KillAsync();
        await app.WaitUntilHealthyWithoutAsync(replica.Endpoint);

        await primary.KillAsync();
        await app.WaitUntilHealthyWithoutAsync(primary.Endpoint);

        await servers.Sentinels[0].KillAsync();
        await app.WaitUntilAsync(HealthStatus.Healthy);

        RedisProcess[] rest = [.. servers.Sentinels, successor];
        await Task.WhenAll(rest.Skip(1).Select(node => node.KillAsync()));
        Assert.Equal(HealthStatus.Unhealthy, (await app.CheckAsync()).Status);

        await Task.WhenAll(rest.Select(node => node.RestartAsync()));
        await app.WaitUntilAsync(HealthStatus.Healthy);
    }
}

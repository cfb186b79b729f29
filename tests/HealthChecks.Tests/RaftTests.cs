using Microsoft.Extensions.Diagnostics.HealthChecks;
using TestServers;

namespace HealthChecks.Tests;

public sealed class RaftTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_app_is_healthy_exactly_while_the_group_has_a_leader()
    {
        await using var group = await RaftGroupServers.FormAsync();
        using var app = ClientApp.Create(group.Servers.Select(node => node.Endpoint));
        await app.WaitUntilAsync(HealthStatus.Healthy);

        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(node => node != leader);
        await follower.KillAsync();
        await app.WaitUntilHealthyWithoutAsync(follower.Endpoint);

        await group.RestartAsync(follower);
        leader = await group.LeaderAsync();
        await leader.KillAsync();
        await app.WaitUntilHealthyWithoutAsync(leader.Endpoint);

        // The new leader keeps running, but loses its majority.
        var successor = await group.LeaderAsync(except: leader);
        await group.Servers.Single(node => node != leader && node != successor).KillAsync();
        await app.WaitUntilAsync(HealthStatus.Unhealthy);

        await successor.KillAsync();
        Assert.Equal(HealthStatus.Unhealthy, (await app.CheckAsync()).Status);

        await Task.WhenAll(group.Servers.Select(node => group.RestartAsync(node)));
        await app.WaitUntilAsync(HealthStatus.Healthy);
    }
}

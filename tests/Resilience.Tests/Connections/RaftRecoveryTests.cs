using TestServers;

namespace Resilience.Tests.Connections;

[Trait("Duration", "Long")]
public sealed class RaftRecoveryTests
{
    [Fact]
    public async Task Writes_and_subscriptions_leave_a_frozen_leader()
    {
        await using var group = await RaftGroupServers.FormAsync();
        await using var app = await ClientApp.ConnectAsync(string.Join(',', group.Servers.Select(node => node.Endpoint)));
        var receives = await app.SubscribeAsync();

        (await group.LeaderAsync()).Pause();

        await app.WritesAsync();
        await receives();
    }
}

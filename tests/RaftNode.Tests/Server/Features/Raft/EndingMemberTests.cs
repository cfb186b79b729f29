using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests that a node redirects clients with maintenance notifications enabled to the leader before it shuts down.</summary>
public sealed class EndingMemberTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_serves_until_its_clients_have_moved(bool isLeader)
    {
        await using var group = await RaftGroupServers.FormAsync(
            2, "--raft.election-timeout", "10000", "--raft.moving-timeout", "60000", "--raft.follower-proxy", "yes");
        var leader = await group.LeaderAsync();
        var ending = group.Servers.Single(server => server == leader == isLeader);
        using var client = new TestConnection(ending.Endpoint.Port);
        client.Ask("HELLO 3");
        client.Ask("CLIENT MAINT_NOTIFICATIONS ON");
        Assert.Equal(("1", "1"), ($"{client.Ask("INCR count")}", $"{client.Ask("GET count")}"));

        var ended = ending.StopAsync();

        string[] kinds = isLeader ? ["FAILING_OVER", "FAILED_OVER", "MOVING"] : ["MOVING"];
        var pushes = Array.ConvertAll(kinds, _ => client.Receive().AsArray());
        Assert.Equal(kinds, pushes.Select(push => push[0].AsString()));
        Assert.Equal($"{group.Servers.Single(server => server != ending).Endpoint}", pushes[^1][3].AsString());
        Assert.True(client.Ask("BLPOP nothing 0.3").IsNull);
        Assert.Equal("2", $"{client.Ask("INCR count")}");
        client.Ask("QUIT");
        await ended;
        Assert.Equal(0, ending.ExitCode);
    }
}

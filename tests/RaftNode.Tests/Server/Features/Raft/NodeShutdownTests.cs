using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests that a node redirects clients with maintenance notifications enabled to the leader before it shuts down.</summary>
public sealed class NodeShutdownTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Duration", "Long")]
    public async Task A_stopping_node_serves_its_clients_until_they_have_moved(bool isLeader)
    {
        await using var group = await RaftGroupServers.FormAsync(
            2, "--raft.election-timeout", "10000", "--raft.moving-timeout", "60000", "--raft.follower-proxy", "yes");
        var leader = await group.LeaderAsync();
        var stopping = group.Servers.Single(server => server == leader == isLeader);
        using var client = new TestConnection(stopping.Endpoint.Port);
        client.Execute("HELLO 3");
        client.Execute("CLIENT MAINT_NOTIFICATIONS ON");
        Assert.Equal(("1", "1"), ($"{client.Execute("INCR count")}", $"{client.Execute("GET count")}"));

        var stopped = stopping.StopAsync();

        string[] kinds = isLeader ? ["FAILING_OVER", "FAILED_OVER", "MOVING"] : ["MOVING"];
        var pushes = Array.ConvertAll(kinds, _ => client.Receive().AsArray());
        Assert.Equal(kinds, pushes.Select(push => push[0].AsString()));
        Assert.Equal($"{group.Servers.Single(server => server != stopping).Endpoint}", pushes[^1][3].AsString());
        Assert.True(client.Execute("BLPOP nothing 0.3").IsNull);
        Assert.Equal("2", $"{client.Execute("INCR count")}");
        client.Execute("QUIT");
        await stopped;
        Assert.Equal(0, stopping.ExitCode);
    }
}

using TestServers;

namespace RaftNode.Tests.Server.Features.Raft.Proxying;

public sealed class ProxyStressTests
{
    private const int Clients = 6;
    private const int Rounds = 20;

    /// <summary>Verifies that a reply is never delivered for the wrong request or to the wrong client (scenario J9).</summary>
    [Fact]
    public async Task J9_each_reply_matches_its_request_while_leaders_change_and_connections_are_killed()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes");
        using var end = new CancellationTokenSource();
        var clients = Enumerable.Range(1, Clients).Select(number =>
            new ProxyStressClient(number, [.. group.Servers.Select(server => server.Endpoint.Port)])).ToArray();
        var running = clients.Select(client => Task.Factory.StartNew(() => client.Run(end.Token), TaskCreationOptions.LongRunning))
            .ToArray();
        try
        {
            for (var round = 0; round < Rounds; round++)
            {
                await InjectFaultAsync(group, round);

                // Wait for every client to make progress before injecting the next fault.
                var before = clients.Select(client => client.Succeeded).ToArray();
                await Eventually.Is(() =>
                    running.Any(task => task.IsCompleted) || clients.Zip(before).All(pair => pair.First.Succeeded > pair.Second + 20));
            }
        }
        finally
        {
            await end.CancelAsync();
            await Task.WhenAll(running);
        }

        Assert.All(clients, client => Assert.True(
            client.Failed < client.Succeeded, $"{client.Failed} requests failed and {client.Succeeded} succeeded."));
        var leader = await group.LeaderAsync();
        foreach (var client in clients)
        {
            var counter = (await RaftGroupServers.SendAsync(leader, "GET", client.Counter)).AsInt64();
            Assert.InRange(counter, client.Increments, client.Increments + client.Unknown);
        }
    }

    private static async Task InjectFaultAsync(RaftGroupServers group, int round)
    {
        if (round % 2 == 0)
        {
            var leader = await group.LeaderAsync();
            await RaftGroupServers.SendAsync(leader, "RAFT.TRANSFER_LEADER");
        }
        else
        {
            await RaftGroupServers.SendAsync(group.Servers[round % group.Servers.Count], "CLIENT", "KILL", "TYPE", "normal");
        }
    }
}

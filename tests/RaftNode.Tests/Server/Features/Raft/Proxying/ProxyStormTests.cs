using TestServers;

namespace RaftNode.Tests.Server.Features.Raft.Proxying;

public sealed class ProxyStormTests
{
    private const int Clients = 6;
    private const int Rounds = 20;

    /// <summary>Verifies that a reply is never delivered for the wrong request or to the wrong client (scenario J9).</summary>
    [Fact]
    public async Task J9_each_reply_is_that_of_its_request_while_leaders_change_and_connections_are_killed()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes");
        using var end = new CancellationTokenSource();
        var storms = Enumerable.Range(1, Clients).Select(number => new ProxyStorm(number, [.. group.Servers.Select(server => server.Endpoint.Port)])).ToArray();
        var running = storms.Select(storm => Task.Factory.StartNew(() => storm.Run(end.Token), TaskCreationOptions.LongRunning)).ToArray();
        try
        {
            for (var round = 0; round < Rounds; round++)
            {
                await DisturbAsync(group, round);

                // Wait for every client to make progress before injecting the next fault.
                var before = storms.Select(storm => storm.Right).ToArray();
                await Eventually.Is(() => running.Any(task => task.IsCompleted) || storms.Zip(before).All(pair => pair.First.Right > pair.Second + 20));
            }
        }
        finally
        {
            await end.CancelAsync();
            await Task.WhenAll(running);
        }

        Assert.All(storms, storm => Assert.True(
            storm.Excused < storm.Right, $"{storm.Excused} requests failed and {storm.Right} succeeded."));
        var leader = await group.LeaderAsync();
        foreach (var storm in storms)
        {
            var counter = (await RaftGroupServers.AskAsync(leader, "GET", storm.Counter)).AsInt64();
            Assert.InRange(counter, storm.Increments, storm.Increments + storm.Unknown);
        }
    }

    private static async Task DisturbAsync(RaftGroupServers group, int round)
    {
        if (round % 2 == 0)
        {
            var leader = await group.LeaderAsync();
            await RaftGroupServers.AskAsync(leader, "RAFT.TRANSFER_LEADER");
        }
        else
        {
            await RaftGroupServers.AskAsync(group.Servers[round % group.Servers.Count], "CLIENT", "KILL", "TYPE", "normal");
        }
    }
}

using RaftNode.Tests.Commands;
using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests that Sentinel clients discover the new leader of a Raft group.</summary>
public sealed class SentinelClientTests
{
    [Fact]
    public async Task Who_has_subscribed_as_at_a_sentinel_is_told_of_the_next_leader_by_the_name_that_clients_have_for_the_group()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        using var subscriber = new TestConnection(group.Servers.First(server => server != leader).Endpoint.Port);
        subscriber.Ask("SENTINEL GET-MASTER-ADDR-BY-NAME cache");
        subscriber.Ask("SUBSCRIBE +switch-master");

        await RaftGroupServers.AskAsync(leader, "RAFT.TRANSFER_LEADER");

        var next = await group.LeaderAsync();
        var change = $"{leader.Endpoint} {next.Endpoint}".Replace(':', ' ');
        Assert.Equal(["message", "+switch-master", $"mymaster {change}"], subscriber.Receive().AsArray().Select(part => part.AsString()));
        Assert.Equal(["message", "+switch-master", $"cache {change}"], subscriber.Receive().AsArray().Select(part => part.AsString()));
    }

    [Theory]
    [InlineData("orders", "orders mymaster")]
    [InlineData("mymaster", "mymaster")]
    public async Task Sentinel_masters_lists_the_leader_under_the_service_name_and_mymaster(string setting, string names)
    {
        await using var group = await InProcess.FormGroupAsync(1, "--cluster-service-name", setting);
        var leader = await group.LeaderAsync();

        var masters = (await RaftGroupServers.AskAsync(leader, "SENTINEL", "MASTERS")).AsArray().Select(one => one.AsMap()).ToArray();

        Assert.Equal(names.Split(' '), masters.Select(master => master["name"].AsString()));
        Assert.All(masters, master => Assert.Equal($"{leader.Endpoint.Port}", master["port"].AsString()));
    }

    [Fact]
    public async Task A_client_that_goes_on_writing_to_the_former_leader_is_sent_away_and_one_that_has_come_to_a_follower_stays()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        using var served = new TestConnection(leader.Endpoint.Port);
        Assert.Equal("OK", served.Ask("SET key value").AsString());
        await RaftGroupServers.AskAsync(leader, "RAFT.TRANSFER_LEADER");
        var next = await group.LeaderAsync();
        using var visitor = new TestConnection(leader.Endpoint.Port);
        Assert.Equal($"MOVED 12539 {next.Endpoint}", visitor.Ask("SET key value").AsString());

        var answers = await AskToTheEndAsync(served);

        // A pipeline must get either all of its replies or none, because a client can't know the outcome of a request without a reply.
        var moved = $"MOVED 12539 {next.Endpoint}";
        Assert.Empty(answers[^1]);
        Assert.All(answers.SkipLast(1), answer => Assert.Equal($"{moved}, {moved}, {moved}", answer));

        Assert.Equal($"MOVED 12539 {next.Endpoint}", visitor.Ask("SET key value").AsString());
    }

    /// <summary>Sends pipelines of three writes until the connection is closed, and returns the replies to each pipeline.</summary>
    private static async Task<IReadOnlyList<string>> AskToTheEndAsync(TestConnection connection)
    {
        var answers = new List<string>();
        await Eventually.Is(() =>
        {
            var answer = new List<string>();
            try
            {
                connection.SendAll(Enumerable.Repeat(CommandRunner.Words("SET key value"), 3));
                for (var i = 0; i < 3; i++)
                {
                    answer.Add(connection.Receive().AsString());
                }

                return false;
            }
            catch (IOException)
            {
                return true;
            }
            finally
            {
                answers.Add(string.Join(", ", answer));
            }
        });
        return answers;
    }
}

using RaftNode.Tests.Commands;
using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests that Sentinel clients discover the new leader of a Raft group.</summary>
public sealed class SentinelClientTests
{
    [Fact]
    public async Task A_switch_master_subscriber_is_notified_under_the_service_name_that_clients_use()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        using var subscriber = new TestConnection(group.Servers.First(server => server != leader).Endpoint.Port);
        subscriber.Execute("SENTINEL GET-MASTER-ADDR-BY-NAME cache");
        subscriber.Execute("SUBSCRIBE +switch-master");

        await RaftGroupServers.SendAsync(leader, "RAFT.TRANSFER_LEADER");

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

        var masters = (await RaftGroupServers.SendAsync(leader, "SENTINEL", "MASTERS")).AsArray().Select(one => one.AsMap()).ToArray();

        Assert.Equal(names.Split(' '), masters.Select(master => master["name"].AsString()));
        Assert.All(masters, master => Assert.Equal($"{leader.Endpoint.Port}", master["port"].AsString()));
    }

    [Fact]
    public async Task A_former_leader_disconnects_its_existing_writers_but_not_new_clients()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        using var existingClient = new TestConnection(leader.Endpoint.Port);
        Assert.Equal("OK", existingClient.Execute("SET key value").AsString());
        await RaftGroupServers.SendAsync(leader, "RAFT.TRANSFER_LEADER");
        var next = await group.LeaderAsync();
        using var newClient = new TestConnection(leader.Endpoint.Port);
        Assert.Equal($"MOVED 12539 {next.Endpoint}", newClient.Execute("SET key value").AsString());

        var batches = await WriteUntilClosedAsync(existingClient);

        // A pipeline must get either all of its replies or none, because a client can't know the outcome of a request without a reply.
        var moved = $"MOVED 12539 {next.Endpoint}";
        Assert.Empty(batches[^1]);
        Assert.All(batches.SkipLast(1), batch => Assert.Equal($"{moved}, {moved}, {moved}", batch));

        Assert.Equal($"MOVED 12539 {next.Endpoint}", newClient.Execute("SET key value").AsString());
    }

    /// <summary>Sends pipelines of three writes until the connection is closed, and returns the replies to each pipeline.</summary>
    private static async Task<IReadOnlyList<string>> WriteUntilClosedAsync(TestConnection connection)
    {
        var batches = new List<string>();
        await Eventually.Is(() =>
        {
            var batch = new List<string>();
            try
            {
                connection.SendAll(Enumerable.Repeat(CommandRunner.Words("SET key value"), 3));
                for (var i = 0; i < 3; i++)
                {
                    batch.Add(connection.Receive().AsString());
                }

                return false;
            }
            catch (IOException)
            {
                return true;
            }
            finally
            {
                batches.Add(string.Join(", ", batch));
            }
        });
        return batches;
    }
}

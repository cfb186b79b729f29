using System.Globalization;
using RaftNode.Tests.Commands;
using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests the delivery of pub/sub messages in a Raft group.</summary>
public sealed class PublishedMessagesTests
{
    /// <summary>The size of a value, in bytes, that is large enough to fill a log entry on its own.</summary>
    private const int EntryBytes = 50_000;

    private const int Entries = 10;

    [Fact]
    public async Task Subscribers_of_a_deposed_leader_receive_new_messages_without_duplicates()
    {
        await using var group = await InProcess.FormGroupAsync(3);
        var former = await group.LeaderAsync();
        using var subscriber = Subscribe(former);
        await RaftGroupServers.SendAsync(former, "PUBLISH", "news", "yesterday");
        Assert.Equal("[message, news, yesterday]", $"{subscriber.Receive()}");
        var next = await DeposeAsync(group, former);

        await RaftGroupServers.SendAsync(next, "PUBLISH", "news", "today");
        await RaftGroupServers.SendAsync(former, "RAFT.DEBUG", "CUTOFF");

        Assert.Equal("[message, news, today]", $"{subscriber.Receive()}");
    }

    [Fact]
    public async Task Subscribers_of_a_restarted_leader_receive_only_new_messages()
    {
        await using var group = await InProcess.FormGroupAsync(3);
        var former = await group.LeaderAsync();
        await RaftGroupServers.SendAsync(former, "PUBLISH", "news", "yesterday");
        var next = await DeposeAsync(group, former);
        await group.RestartAsync(former);
        using var subscriber = Subscribe(former);

        await RaftGroupServers.SendAsync(next, "PUBLISH", "news", "today");

        Assert.Equal("[message, news, today]", $"{subscriber.Receive()}");
    }

    [Fact]
    public async Task A_PUBLISH_retried_with_RAFT_ONCE_is_delivered_once()
    {
        await using var group = await InProcess.FormGroupAsync(1);
        var server = await group.LeaderAsync();
        using var subscriber = Subscribe(server);

        foreach (var message in new[] { "1 0 PUBLISH news today", "1 0 PUBLISH news today", "2 1 PUBLISH news tomorrow" })
        {
            Assert.Equal(1, (await RaftGroupServers.SendAsync(server, ["RAFT.ONCE", "77", .. message.Split(' ')])).AsInt64());
        }

        Assert.Equal("[message, news, today]", $"{subscriber.Receive()}");
        Assert.Equal("[message, news, tomorrow]", $"{subscriber.Receive()}");
    }

    /// <summary>
    /// Verifies that followers learn the commit index immediately when a message is waiting for delivery. Otherwise, they learn it from the
    /// next heartbeat.
    /// </summary>
    [Fact]
    public async Task Subscribers_of_a_follower_do_not_wait_for_a_heartbeat()
    {
        await using var group = await InProcess.FormGroupAsync();
        var former = await group.LeaderAsync();
        var others = group.Servers.Where(server => server != former).ToArray();
        foreach (var server in others)
        {
            // Make the heartbeat interval longer than the test waits for a message.
            await group.RestartAsync(server, "--raft.election-timeout", "240000", "--raft.request-timeout", "60000");
            await Eventually.Is(async () =>
                await RaftGroupServers.InfoAsync(server, "raft_leader_id") == await RaftGroupServers.InfoAsync(former, "raft_node_id"));
        }

        using var subscriber = Subscribe(others[1]);
        await Eventually.Is(async () =>
            $"{await RaftGroupServers.SendAsync(
                former, "RAFT.TRANSFER_LEADER", (await RaftGroupServers.InfoAsync(others[0], "raft_node_id"))!)}" == "OK");
        await former.KillAsync();

        await RaftGroupServers.SendAsync(others[0], "PUBLISH", "news", "today");

        Assert.Equal("[message, news, today]", $"{subscriber.Receive()}");
    }

    private static TestConnection Subscribe(RaftNodeProcess server)
    {
        var subscriber = new TestConnection(server.Endpoint.Port);
        Assert.Equal("[subscribe, news, 1]", $"{subscriber.Execute("SUBSCRIBE news")}");
        return subscriber;
    }

    /// <summary>
    /// Isolates the leader, appends uncommitted entries to its log, and returns the new leader, whose entries will overwrite them.
    /// </summary>
    private static async Task<RaftNodeProcess> DeposeAsync(RaftGroupServers group, RaftNodeProcess leader)
    {
        var others = await Task.WhenAll(
            group.Servers.Where(server => server != leader).Select(server => RaftGroupServers.InfoAsync(server, "raft_node_id")));
        var committed = await PersistedAsync(leader);

        // Turn off replies, because the server doesn't propose further writes while an earlier reply is waiting for a commit.
        using var writer = new TestConnection(leader.Endpoint.Port);
        writer.Send(CommandRunner.Words("CLIENT REPLY OFF"));
        Assert.Equal("OK", $"{await RaftGroupServers.SendAsync(leader, ["RAFT.DEBUG", "CUTOFF", .. others.Select(id => id!)])}");
        writer.SendAll(Enumerable.Repeat<IReadOnlyList<byte[]>>(["SET"u8.ToArray(), "lost"u8.ToArray(), new byte[EntryBytes]], Entries));
        await Eventually.Is(async () => await PersistedAsync(leader) >= committed + Entries);

        return await group.LeaderAsync(except: leader);
    }

    private static async Task<long> PersistedAsync(RaftNodeProcess server) =>
        long.Parse((await RaftGroupServers.InfoAsync(server, "raft_persisted_index"))!, CultureInfo.InvariantCulture);
}

using System.Globalization;
using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests that peers and clients discover the new address of a node that restarts on different ports.</summary>
public sealed class MovedMemberTests
{
    [Fact]
    public async Task A_member_that_has_moved_is_found_and_clients_are_sent_to_it()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var moved = group.Servers.First(server => server != leader);
        await group.MoveAsync(moved);

        foreach (var server in group.Servers.Where(server => server != moved))
        {
            await Eventually.Is(async () => (await AskTextAsync(server, "CLUSTER", "SLOTS")).Contains($"{moved.Endpoint.Port}", StringComparison.Ordinal));
        }

        await LeadsAsync(group, moved);
        var other = group.Servers.First(server => server != moved);
        await Eventually.Is(async () => await AskTextAsync(other, "SET", "a", "1") == $"MOVED 15495 {moved.Endpoint}");
        Assert.Equal("OK", await AskTextAsync(moved, "SET", "a", "1"));
    }

    [Fact]
    public async Task A_leader_that_has_moved_while_nobody_else_was_there_says_where_it_is()
    {
        await using var group = await InProcess.FormGroupAsync(1);
        var server = group.Servers[0];
        await group.MoveAsync(server);

        await Eventually.Is(async () => (await AskTextAsync(server, "CLUSTER", "NODES")).Contains($"{server.Endpoint}@", StringComparison.Ordinal));
        Assert.Equal("OK", await AskTextAsync(server, "SET", "a", "1"));
    }

    [Fact]
    public async Task Members_that_have_all_moved_find_each_other_once_they_are_told_of_one()
    {
        await using var group = await InProcess.FormGroupAsync();
        Assert.Equal("OK", await AskTextAsync(await group.LeaderAsync(), "SET", "a", "1"));
        foreach (var server in group.Servers)
        {
            await server.KillAsync();
        }

        foreach (var server in group.Servers)
        {
            await group.MoveAsync(server);
        }

        foreach (var server in group.Servers.Skip(1))
        {
            Assert.Equal("OK", await AskTextAsync(server, "RAFT.CLUSTER", "JOIN", $"{group.Servers[0].Endpoint}"));
        }

        var leader = await group.LeaderAsync();
        Assert.Equal("1", await AskTextAsync(leader, "GET", "a"));
        foreach (var server in group.Servers.Where(server => server != leader))
        {
            await Eventually.Is(async () => await AskTextAsync(server, "SET", "a", "1") == $"MOVED 15495 {leader.Endpoint}");
        }

        await Eventually.Is(async () =>
        {
            var slots = await AskTextAsync(leader, "CLUSTER", "SLOTS");
            return group.Servers.All(server => slots.Contains($"{server.Endpoint.Port}", StringComparison.Ordinal));
        });
    }

    [Fact]
    public async Task A_member_stays_at_the_address_that_the_group_was_made_with()
    {
        await using var group = await InProcess.StartMembersAsync(1);
        var server = group.Servers[0];
        await AskTextAsync(server, "RAFT.CLUSTER", "CREATE", "0123456789abcdef0123456789abcdef", "1", "1", "mapped:1", "mapped:2");

        // Restart the node and wait long enough for it to have announced a different address.
        await group.RestartAsync(server);
        await Eventually.Is(async () => int.Parse((await AskTextAsync(server, "INFO", "server")).Split("uptime_in_seconds:")[1].Split('\r')[0], CultureInfo.InvariantCulture) > 2);
        Assert.Contains("mapped:2@1 ", await AskTextAsync(server, "CLUSTER", "NODES"), StringComparison.Ordinal);

        await group.MoveAsync(server);
        await Eventually.Is(async () => (await AskTextAsync(server, "CLUSTER", "NODES")).Contains($"{server.Endpoint}@", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Nobody_of_another_group_says_where_a_member_is()
    {
        await using var group = await InProcess.FormGroupAsync(1);

        Assert.Equal(
            "ERR node id does not exist",
            await AskTextAsync(group.Servers[0], "RAFT.NODE", "MOVE", "1", "127.0.0.1:1", "127.0.0.1:2", "0123456789abcdef0123456789abcdef"));
    }

    private static Task LeadsAsync(RaftGroupServers group, RaftNodeProcess server) => Eventually.Is(async () =>
    {
        var leader = await group.LeaderAsync();
        if (leader != server)
        {
            await AskTextAsync(leader, "RAFT.TRANSFER_LEADER", (await RaftGroupServers.InfoAsync(server, "raft_node_id"))!);
        }

        return leader == server;
    });
}

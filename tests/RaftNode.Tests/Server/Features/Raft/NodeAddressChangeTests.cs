using System.Globalization;
using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests that peers and clients discover the new address of a node that restarts on different ports.</summary>
public sealed class NodeAddressChangeTests
{
    [Fact]
    public async Task Peers_discover_the_new_address_of_a_node_and_redirect_clients_to_it()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var moved = group.Servers.First(server => server != leader);
        await group.MoveAsync(moved);

        foreach (var server in group.Servers.Where(server => server != moved))
        {
            await Eventually.Is(async () =>
                (await SendForTextAsync(server, "CLUSTER", "SLOTS")).Contains($"{moved.Endpoint.Port}", StringComparison.Ordinal));
        }

        await MakeLeaderAsync(group, moved);
        var other = group.Servers.First(server => server != moved);
        await Eventually.Is(async () => await SendForTextAsync(other, "SET", "a", "1") == $"MOVED 15495 {moved.Endpoint}");
        Assert.Equal("OK", await SendForTextAsync(moved, "SET", "a", "1"));
    }

    [Fact]
    public async Task A_single_node_leader_announces_its_new_address()
    {
        await using var group = await InProcess.FormGroupAsync(1);
        var server = group.Servers[0];
        await group.MoveAsync(server);

        await Eventually.Is(async () =>
            (await SendForTextAsync(server, "CLUSTER", "NODES")).Contains($"{server.Endpoint}@", StringComparison.Ordinal));
        Assert.Equal("OK", await SendForTextAsync(server, "SET", "a", "1"));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Nodes_that_all_changed_address_reconnect_after_a_JOIN()
    {
        await using var group = await InProcess.FormGroupAsync();
        Assert.Equal("OK", await SendForTextAsync(await group.LeaderAsync(), "SET", "a", "1"));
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
            Assert.Equal("OK", await SendForTextAsync(server, "RAFT.CLUSTER", "JOIN", $"{group.Servers[0].Endpoint}"));
        }

        var leader = await group.LeaderAsync();
        Assert.Equal("1", await SendForTextAsync(leader, "GET", "a"));
        foreach (var server in group.Servers.Where(server => server != leader))
        {
            await Eventually.Is(async () => await SendForTextAsync(server, "SET", "a", "1") == $"MOVED 15495 {leader.Endpoint}");
        }

        await Eventually.Is(async () =>
        {
            var slots = await SendForTextAsync(leader, "CLUSTER", "SLOTS");
            return group.Servers.All(server => slots.Contains($"{server.Endpoint.Port}", StringComparison.Ordinal));
        });
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_node_keeps_the_address_from_CREATE_until_its_ports_change()
    {
        await using var group = await InProcess.StartNodesAsync(1);
        var server = group.Servers[0];
        await SendForTextAsync(server, "RAFT.CLUSTER", "CREATE", "0123456789abcdef0123456789abcdef", "1", "1", "mapped:1", "mapped:2");

        // Restart the node and wait long enough for it to have announced a different address.
        await group.RestartAsync(server);
        await Eventually.Is(async () => int.Parse(
            (await SendForTextAsync(server, "INFO", "server")).Split("uptime_in_seconds:")[1].Split('\r')[0],
            CultureInfo.InvariantCulture) > 2);
        Assert.Contains("mapped:2@1 ", await SendForTextAsync(server, "CLUSTER", "NODES"), StringComparison.Ordinal);

        await group.MoveAsync(server);
        await Eventually.Is(async () =>
            (await SendForTextAsync(server, "CLUSTER", "NODES")).Contains($"{server.Endpoint}@", StringComparison.Ordinal));
    }

    [Fact]
    public async Task RAFT_NODE_MOVE_from_another_group_is_rejected()
    {
        await using var group = await InProcess.FormGroupAsync(1);

        Assert.Equal(
            "ERR node id does not exist",
            await SendForTextAsync(
                group.Servers[0], "RAFT.NODE", "MOVE", "1", "127.0.0.1:1", "127.0.0.1:2", "0123456789abcdef0123456789abcdef"));
    }

    private static Task MakeLeaderAsync(RaftGroupServers group, RaftNodeProcess server) => Eventually.Is(async () =>
    {
        var leader = await group.LeaderAsync();
        if (leader != server)
        {
            await SendForTextAsync(leader, "RAFT.TRANSFER_LEADER", (await RaftGroupServers.InfoAsync(server, "raft_node_id"))!);
        }

        return leader == server;
    });
}

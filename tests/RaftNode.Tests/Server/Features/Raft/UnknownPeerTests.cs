using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests which servers are allowed to connect to a Raft group as peers.</summary>
public sealed class UnknownPeerTests
{
    private const string ClusterId = "0123456789abcdef0123456789abcdef";

    [Fact]
    [Trait("Duration", "Long")]
    public async Task B19_a_server_outside_the_membership_is_rejected_and_does_not_disrupt_the_group()
    {
        await using var group = await InProcess.StartNodesAsync(0);
        var members = new List<string>();
        for (var id = 1; id <= 3; id++)
        {
            var port = FreePorts.Next();
            var server = await group.AddServerAsync("--raft.port", $"{port}", "--logfile", "server.log");
            members.AddRange([$"{id}", $"127.0.0.1:{port}", $"{server.Endpoint}"]);
        }

        var (first, second, outsider) = (group.Servers[0], group.Servers[1], group.Servers[2]);
        await CreateAsync(first, "1", members[..6]);
        await CreateAsync(second, "2", members[..6]);
        var leader = await group.LeaderAsync();
        Assert.Equal("OK", await SendForTextAsync(leader, "SET", "a", "1"));
        var term = await RaftGroupServers.InfoAsync(leader, "raft_current_term");

        await CreateAsync(outsider, "3", members);

        foreach (var node in new[] { first, second })
        {
            await Eventually.Is(() => ReadLog(node).Contains("node 3, which must join the group first", StringComparison.Ordinal));
        }

        await Eventually.Is(() => ReadLog(outsider).Contains("The connection was rejected by", StringComparison.Ordinal));
        Assert.Equal("CLUSTERDOWN No raft leader", await SendForTextAsync(outsider, "GET", "a"));
        Assert.Equal("OK", await SendForTextAsync(leader, "SET", "a", "2"));
        Assert.Equal(term, await RaftGroupServers.InfoAsync(leader, "raft_current_term"));
    }

    /// <summary>Verifies that a returning node follows a leader it has never seen, after all the peers it knew have been removed.</summary>
    [Fact]
    public async Task A_node_that_was_offline_while_all_its_peers_were_replaced_catches_up()
    {
        await using var group = await InProcess.FormGroupAsync();
        var offline = group.Servers[2];
        await offline.KillAsync();
        foreach (var _ in Enumerable.Range(0, 2))
        {
            var server = await group.AddServerAsync();
            Assert.Equal(
                "OK",
                await SendForTextAsync(server, "RAFT.CLUSTER", "JOIN", $"{group.Servers[0].Endpoint}", $"{group.Servers[1].Endpoint}"));
            await Eventually.Is(async () => await RaftGroupServers.InfoAsync(server, "raft_is_voting") == "yes");
        }

        var last = group.Servers[4];
        if (await group.LeaderAsync() != last)
        {
            Assert.Equal("OK", await SendForTextAsync(
                await group.LeaderAsync(), "RAFT.TRANSFER_LEADER", (await RaftGroupServers.InfoAsync(last, "raft_node_id"))!));
        }

        foreach (var former in group.Servers.Take(2).ToArray())
        {
            await Eventually.Is(async () =>
                await SendForTextAsync(last, "RAFT.NODE", "REMOVE", (await RaftGroupServers.InfoAsync(former, "raft_node_id"))!) == "OK");
            await former.KillAsync();
        }

        Assert.Equal("OK", await SendForTextAsync(last, "SET", "a", "1"));
        await group.RestartAsync(offline);

        await Eventually.Is(async () =>
            await RaftGroupServers.InfoAsync(offline, "raft_leader_id") == await RaftGroupServers.InfoAsync(last, "raft_leader_id"));
        await Eventually.Is(async () =>
            await SendForTextAsync(offline, "DEBUG", "DIGEST") == await SendForTextAsync(last, "DEBUG", "DIGEST"));
    }

    /// <summary>
    /// Verifies that a node ignores an uncommitted removal of the new leader. The removal exists only in the former leader's log.
    /// </summary>
    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_node_follows_a_leader_whose_removal_was_proposed_but_never_committed()
    {
        await using var group = await InProcess.FormGroupAsync();
        var former = await group.LeaderAsync();
        var next = group.Servers.First(server => server != former);
        var nextId = (await RaftGroupServers.InfoAsync(next, "raft_node_id"))!;
        string[] others = [.. await Task.WhenAll(group.Servers
            .Where(server => server != former)
            .Select(async server => (await RaftGroupServers.InfoAsync(server, "raft_node_id"))!))];
        Assert.Equal("OK", await SendForTextAsync(former, ["RAFT.DEBUG", "CUTOFF", .. others]));

        var removal = SendForTextAsync(former, "RAFT.NODE", "REMOVE", nextId);
        if (await group.LeaderAsync(except: former) is var leader && leader != next)
        {
            Assert.Equal("OK", await SendForTextAsync(leader, "RAFT.TRANSFER_LEADER", nextId));
        }

        Assert.NotEqual("OK", await removal);
        Assert.Equal("OK", await SendForTextAsync(former, "RAFT.DEBUG", "CUTOFF"));

        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(former, "raft_leader_id") == nextId);
        Assert.Equal("OK", await SendForTextAsync(next, "SET", "a", "1"));
        await Eventually.Is(async () =>
            await SendForTextAsync(former, "DEBUG", "DIGEST") == await SendForTextAsync(next, "DEBUG", "DIGEST"));
    }

    private static async Task CreateAsync(RaftNodeProcess server, string id, IEnumerable<string> members) =>
        Assert.Equal($"OK {ClusterId}", await SendForTextAsync(server, ["RAFT.CLUSTER", "CREATE", ClusterId, id, .. members]));

    private static string ReadLog(RaftNodeProcess server)
    {
        using var reader = new StreamReader(
            new FileStream(Path.Combine(server.DataDirectory, "server.log"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadToEnd();
    }
}

using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests which servers are allowed to connect to a Raft group as peers.</summary>
public sealed class StrangerTests
{
    private const string ClusterId = "0123456789abcdef0123456789abcdef";

    [Fact]
    public async Task B19_who_only_believes_to_be_a_member_is_refused_and_disturbs_nobody()
    {
        await using var group = await InProcess.StartMembersAsync(0);
        var members = new List<string>();
        for (var id = 1; id <= 3; id++)
        {
            var port = FreePorts.Next();
            var server = await group.AddServerAsync("--raft.port", $"{port}", "--logfile", "server.log");
            members.AddRange([$"{id}", $"127.0.0.1:{port}", $"{server.Endpoint}"]);
        }

        var (first, second, stranger) = (group.Servers[0], group.Servers[1], group.Servers[2]);
        await CreateAsync(first, "1", members[..6]);
        await CreateAsync(second, "2", members[..6]);
        var leader = await group.LeaderAsync();
        Assert.Equal("OK", await AskTextAsync(leader, "SET", "a", "1"));
        var term = await RaftGroupServers.InfoAsync(leader, "raft_current_term");

        await CreateAsync(stranger, "3", members);

        foreach (var member in new[] { first, second })
        {
            await Eventually.Is(() => LogOf(member).Contains("node 3, which must join the group first", StringComparison.Ordinal));
        }

        await Eventually.Is(() => LogOf(stranger).Contains("refuses the connection (Stranger)", StringComparison.Ordinal));
        Assert.Equal("CLUSTERDOWN No raft leader", await AskTextAsync(stranger, "GET", "a"));
        Assert.Equal("OK", await AskTextAsync(leader, "SET", "a", "2"));
        Assert.Equal(term, await RaftGroupServers.InfoAsync(leader, "raft_current_term"));
    }

    /// <summary>Verifies that a returning node follows a leader it has never seen, after all the peers it knew have been removed.</summary>
    [Fact]
    public async Task A_member_that_was_away_while_all_others_were_replaced_finds_back()
    {
        await using var group = await InProcess.FormGroupAsync();
        var away = group.Servers[2];
        await away.KillAsync();
        foreach (var _ in Enumerable.Range(0, 2))
        {
            var server = await group.AddServerAsync();
            Assert.Equal("OK", await AskTextAsync(server, "RAFT.CLUSTER", "JOIN", $"{group.Servers[0].Endpoint}", $"{group.Servers[1].Endpoint}"));
            await Eventually.Is(async () => await RaftGroupServers.InfoAsync(server, "raft_is_voting") == "yes");
        }

        var last = group.Servers[4];
        if (await group.LeaderAsync() != last)
        {
            Assert.Equal("OK", await AskTextAsync(await group.LeaderAsync(), "RAFT.TRANSFER_LEADER", (await RaftGroupServers.InfoAsync(last, "raft_node_id"))!));
        }

        foreach (var former in group.Servers.Take(2).ToArray())
        {
            await Eventually.Is(async () => await AskTextAsync(last, "RAFT.NODE", "REMOVE", (await RaftGroupServers.InfoAsync(former, "raft_node_id"))!) == "OK");
            await former.KillAsync();
        }

        Assert.Equal("OK", await AskTextAsync(last, "SET", "a", "1"));
        await group.RestartAsync(away);

        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(away, "raft_leader_id") == await RaftGroupServers.InfoAsync(last, "raft_leader_id"));
        await Eventually.Is(async () => await AskTextAsync(away, "DEBUG", "DIGEST") == await AskTextAsync(last, "DEBUG", "DIGEST"));
    }

    /// <summary>
    /// Verifies that a node ignores an uncommitted removal of the new leader. The removal exists only in the former leader's log.
    /// </summary>
    [Fact]
    public async Task A_leader_is_followed_though_its_removal_had_been_asked_for_and_was_never_agreed_upon()
    {
        await using var group = await InProcess.FormGroupAsync();
        var former = await group.LeaderAsync();
        var next = group.Servers.First(server => server != former);
        var nextId = (await RaftGroupServers.InfoAsync(next, "raft_node_id"))!;
        string[] others = [.. await Task.WhenAll(group.Servers.Where(server => server != former).Select(async server => (await RaftGroupServers.InfoAsync(server, "raft_node_id"))!))];
        Assert.Equal("OK", await AskTextAsync(former, ["RAFT.DEBUG", "CUTOFF", .. others]));

        var removal = AskTextAsync(former, "RAFT.NODE", "REMOVE", nextId);
        if (await group.LeaderAsync(except: former) is var leader && leader != next)
        {
            Assert.Equal("OK", await AskTextAsync(leader, "RAFT.TRANSFER_LEADER", nextId));
        }

        Assert.NotEqual("OK", await removal);
        Assert.Equal("OK", await AskTextAsync(former, "RAFT.DEBUG", "CUTOFF"));

        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(former, "raft_leader_id") == nextId);
        Assert.Equal("OK", await AskTextAsync(next, "SET", "a", "1"));
        await Eventually.Is(async () => await AskTextAsync(former, "DEBUG", "DIGEST") == await AskTextAsync(next, "DEBUG", "DIGEST"));
    }

    private static async Task CreateAsync(RaftNodeProcess server, string id, IEnumerable<string> members) =>
        Assert.Equal($"OK {ClusterId}", await AskTextAsync(server, ["RAFT.CLUSTER", "CREATE", ClusterId, id, .. members]));

    private static string LogOf(RaftNodeProcess server)
    {
        using var reader = new StreamReader(new FileStream(Path.Combine(server.Folder, "server.log"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadToEnd();
    }
}

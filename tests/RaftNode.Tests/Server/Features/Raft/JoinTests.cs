using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>
/// Tests joining a Raft group. Invalid settings or addresses must produce a specific error, and a corrected request must succeed
/// immediately.
/// </summary>
public sealed class JoinTests
{
    [Fact]
    public async Task Each_command_of_a_set_up_script_succeeds_right_after_the_OK_of_the_one_before()
    {
        await using var group = await InProcess.StartMembersAsync(3);
        using var first = new TestConnection(group.Servers[0].Endpoint.Port);
        using var second = new TestConnection(group.Servers[1].Endpoint.Port);
        using var third = new TestConnection(group.Servers[2].Endpoint.Port);
        var join = $"RAFT.CLUSTER JOIN {group.Servers[0].Endpoint}";
        first.SendAll([Commands.CommandRunner.Words("RAFT.CLUSTER INIT"), Commands.CommandRunner.Words("SET a 1")]);
        Assert.Matches("^OK [0-9a-f]{32} OK$", $"{first.Receive()} {first.Receive()}");

        (TestConnection Server, string Request)[] script =
        [
            (second, join), (third, join), (first, "RAFT.TRANSFER_LEADER 3"),
            (third, "RAFT.NODE REMOVE 1"), (third, "RAFT.NODE REMOVE 2"), (third, "SET a 2"),
        ];

        Assert.All(script, step => Assert.Equal("OK", $"{step.Server.Ask(step.Request)}"));
    }

    [Fact]
    public async Task The_founder_that_completes_a_majority_answers_once_there_is_a_leader()
    {
        await using var group = await InProcess.StartMembersAsync(0);
        var members = new List<string>();
        foreach (var id in (string[])["1", "2"])
        {
            var port = FreePorts.Next();
            members.AddRange(id, $"127.0.0.1:{port}", $"{(await group.AddServerAsync("--raft.port", $"{port}")).Endpoint}");
        }

        var cluster = new string('a', 32);
        Assert.Equal($"OK {cluster}", await AskTextAsync(group.Servers[0], ["RAFT.CLUSTER", "CREATE", cluster, "1", .. members]));
        Assert.Equal($"OK {cluster}", await AskTextAsync(group.Servers[1], ["RAFT.CLUSTER", "CREATE", cluster, "2", .. members]));

        Assert.Matches("^(OK|MOVED )", await AskTextAsync(group.Servers[1], "SET", "a", "1"));
    }

    [Fact]
    public async Task A_server_with_a_password_cannot_join_a_group_without_one()
    {
        await using var group = await InProcess.FormGroupAsync(1);
        var newcomer = await group.AddServerAsync("--requirepass", "its-own");
        using var connection = new TestConnection(newcomer.Endpoint.Port);
        connection.Ask("AUTH its-own");

        var answer = $"{connection.Ask($"RAFT.CLUSTER JOIN {group.Servers[0].Endpoint}")}";

        Assert.EndsWith("(requirepass must be the same on all nodes)", answer, StringComparison.Ordinal);
        Assert.DoesNotContain("its-own", answer, StringComparison.Ordinal);
        Assert.Equal("1", await RaftGroupServers.InfoAsync(group.Servers[0], "raft_num_nodes"));
    }

    [Fact]
    public async Task A_server_with_another_secret_is_told_so_and_is_a_member_once_it_has_the_right_one()
    {
        await using var group = await InProcess.StartMembersAsync(1);
        await AskTextAsync(group.Servers[0], "RAFT.CLUSTER", "INIT");
        string[] arguments = ["--raft.enabled", "yes", "--raft.port", $"{FreePorts.Next()}", "--raft.secret"];
        await using var newcomer = await InProcess.StartAsync([.. arguments, "another"]);

        var answer = await AskTextAsync(newcomer, "RAFT.CLUSTER", "JOIN", $"{group.Servers[0].Endpoint}");

        Assert.StartsWith("ERR joined the group as node 2, but cannot communicate with any other node: member ", answer, StringComparison.Ordinal);
        Assert.Contains("(raft.secret)", answer, StringComparison.Ordinal);
        Assert.Matches(@"^CLUSTERDOWN No raft leader: .*\(raft\.secret\)$", await AskTextAsync(newcomer, "SET", "a", "1"));
        await newcomer.RestartAsync([.. arguments, RaftGroupServers.Secret]);
        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(newcomer, "raft_is_voting") == "yes");
    }

    [Fact]
    public async Task A_server_without_the_password_of_the_others_is_told_so_at_once()
    {
        await using var group = await InProcess.StartMembersAsync(1, "--requirepass", "right");
        await using var newcomer = await InProcess.StartAsync("--raft.enabled", "yes", "--raft.port", $"{FreePorts.Next()}");

        Assert.Matches(
            $"^ERR failed to connect to cluster for join: {group.Servers[0].Endpoint}: .*NOAUTH", await AskTextAsync(newcomer, "RAFT.CLUSTER", "JOIN", $"{group.Servers[0].Endpoint}"));
    }

    /// <summary>
    /// Verifies that a duplicate node ID fails immediately. Followers redirect the request to the leader, so trying the next address
    /// wouldn't help.
    /// </summary>
    [Fact]
    public async Task A_server_whose_id_somebody_else_has_is_told_so_at_once_whomever_it_asks()
    {
        await using var group = await InProcess.FormGroupAsync();
        var newcomer = await group.AddServerAsync("--raft.id", "1");

        Assert.EndsWith("ERR node id has already been used in this cluster", await AskTextAsync(newcomer, ["RAFT.CLUSTER", "JOIN", .. group.Servers.Take(3).Select(server => $"{server.Endpoint}")]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_address_takes_the_place_of_one_where_nobody_answers()
    {
        await using var group = await InProcess.StartMembersAsync(2);
        var (first, newcomer) = (group.Servers[0], group.Servers[1]);
        await AskTextAsync(first, "RAFT.CLUSTER", "INIT");

        var wrong = AskTextAsync(newcomer, "RAFT.CLUSTER", "JOIN", $"127.0.0.1:{FreePorts.Next()}");
        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(newcomer, "raft_state") == "joining");

        Assert.Equal("OK", await AskTextAsync(newcomer, "RAFT.CLUSTER", "JOIN", $"{first.Endpoint}"));
        Assert.StartsWith("ERR this request was superseded by a later RAFT.CLUSTER JOIN", await wrong, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Who_gives_up_says_what_was_wrong_at_last()
    {
        await using var group = await InProcess.StartMembersAsync(1, "--raft.join-timeout", "2000");

        var address = $"127.0.0.1:{FreePorts.Next()}";
        Assert.Matches($"^ERR failed to connect to cluster for join: {address}: .*refused", await AskTextAsync(group.Servers[0], "RAFT.CLUSTER", "JOIN", address));
    }

    [Fact]
    public async Task A_server_that_is_to_join_all_passes_over_itself()
    {
        await using var group = await InProcess.StartMembersAsync(2);
        var (first, newcomer) = (group.Servers[0], group.Servers[1]);
        await AskTextAsync(first, "RAFT.CLUSTER", "INIT");

        Assert.StartsWith("ERR a node cannot join itself", await AskTextAsync(newcomer, "RAFT.CLUSTER", "JOIN", $"localhost:{newcomer.Endpoint.Port}"), StringComparison.Ordinal);
        Assert.Equal("OK", await AskTextAsync(newcomer, "RAFT.CLUSTER", "JOIN", $"{newcomer.Endpoint}", $"{first.Endpoint}"));
    }

    [Fact]
    public async Task The_port_for_members_is_no_address_to_join_by()
    {
        await using var group = await InProcess.StartMembersAsync(0);
        var port = FreePorts.Next();
        var first = await group.AddServerAsync("--raft.port", $"{port}");
        var newcomer = await group.AddServerAsync("--raft.join-timeout", "7000");
        await AskTextAsync(first, "RAFT.CLUSTER", "INIT");

        Assert.Equal(
            $"ERR failed to connect to cluster for join: 127.0.0.1:{port}: the address did not respond like a Redis server. "
                + "Specify the node's client port, not raft.port. "
                + "To connect to a tls-port, set tls-cluster yes on this server and use a certificate that the node trusts",
            await AskTextAsync(newcomer, "RAFT.CLUSTER", "JOIN", $"127.0.0.1:{port}"));
    }

    [Fact]
    public async Task A_server_that_has_just_made_a_group_joins_no_other()
    {
        await using var group = await InProcess.StartMembersAsync(2);
        await AskTextAsync(group.Servers[0], "RAFT.CLUSTER", "INIT");
        await AskTextAsync(group.Servers[1], "RAFT.CLUSTER", "INIT");

        Assert.Equal("ERR Already cluster member", await AskTextAsync(group.Servers[1], "RAFT.CLUSTER", "JOIN", $"{group.Servers[0].Endpoint}"));
    }

    [Fact]
    public async Task A_member_that_has_lost_its_folder_takes_the_place_of_the_one_that_it_was()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var empty = group.Servers.First(server => server != leader);
        var id = await RaftGroupServers.InfoAsync(empty, "raft_node_id");
        await empty.KillAsync();
        Directory.Delete(Path.Combine(empty.Folder, "raft"), recursive: true);
        await group.RestartAsync(empty);

        Assert.Equal("OK", await AskTextAsync(empty, "RAFT.CLUSTER", "JOIN", $"{leader.Endpoint}"));

        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(empty, "raft_is_voting") == "yes");
        Assert.Equal("3", await RaftGroupServers.InfoAsync(leader, "raft_num_nodes"));
        Assert.NotEqual(id, await RaftGroupServers.InfoAsync(empty, "raft_node_id"));
    }

    [Fact]
    public async Task A_leader_that_is_removed_says_how_it_joins_again()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        Assert.Equal("OK", await AskTextAsync(leader, "RAFT.NODE", "REMOVE", (await RaftGroupServers.InfoAsync(leader, "raft_node_id"))!));
        var next = await group.LeaderAsync(except: leader);

        const string Reason = "NOCLUSTER This server was removed from its Raft Cluster: restart it before joining a Raft group again";
        await Eventually.Is(async () => await AskTextAsync(leader, "GET", "a") == Reason);
        Assert.Equal(Reason, $"NOCLUSTER {await RaftGroupServers.InfoAsync(leader, "raft_problem")}");
        Assert.Null(await RaftGroupServers.InfoAsync(next, "raft_problem"));
        Assert.Equal(Reason, await AskTextAsync(leader, "RAFT.CLUSTER", "JOIN", $"{next.Endpoint}"));

        await leader.StopAsync();
        await group.RestartAsync(leader);
        Assert.Equal("OK", await AskTextAsync(leader, "RAFT.CLUSTER", "JOIN", $"{next.Endpoint}"));
    }

    [Fact]
    public async Task A_member_that_was_removed_while_it_was_away_says_so_and_joins_anew_with_an_empty_folder()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var away = group.Servers.First(server => server != leader);
        var id = (await RaftGroupServers.InfoAsync(away, "raft_node_id"))!;
        await away.KillAsync();
        Assert.Equal("OK", await AskTextAsync(leader, "RAFT.NODE", "REMOVE", id));
        await group.RestartAsync(away);

        await Eventually.Is(async () => (await AskTextAsync(away, "GET", "a")).StartsWith($"CLUSTERDOWN No raft leader: member {id} was removed", StringComparison.Ordinal));
        Assert.StartsWith($"member {id} was removed", await RaftGroupServers.InfoAsync(away, "raft_problem"), StringComparison.Ordinal);
        Assert.Contains("removed from this cluster", await AskTextAsync(away, "RAFT.CLUSTER", "JOIN", $"{leader.Endpoint}"), StringComparison.Ordinal);

        await away.KillAsync();
        Directory.Delete(Path.Combine(away.Folder, "raft"), recursive: true);
        await group.RestartAsync(away);
        Assert.Equal("OK", await AskTextAsync(away, "RAFT.CLUSTER", "JOIN", $"{leader.Endpoint}"));
    }
}

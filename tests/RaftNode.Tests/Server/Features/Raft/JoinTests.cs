using System.Net;
using System.Net.Sockets;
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
    public async Task Each_command_of_a_setup_script_succeeds_immediately_after_the_previous_one()
    {
        await using var group = await InProcess.StartNodesAsync(3);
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

        Assert.All(script, step => Assert.Equal("OK", $"{step.Server.Execute(step.Request)}"));
    }

    [Fact]
    public async Task The_CREATE_that_completes_a_quorum_replies_after_a_leader_is_elected()
    {
        await using var group = await InProcess.StartNodesAsync(0);
        var members = new List<string>();
        foreach (var id in (string[])["1", "2"])
        {
            var port = FreePorts.Next();
            members.AddRange(id, $"127.0.0.1:{port}", $"{(await group.AddServerAsync("--raft.port", $"{port}")).Endpoint}");
        }

        var cluster = new string('a', 32);
        Assert.Equal($"OK {cluster}", await SendForTextAsync(group.Servers[0], ["RAFT.CLUSTER", "CREATE", cluster, "1", .. members]));
        Assert.Equal($"OK {cluster}", await SendForTextAsync(group.Servers[1], ["RAFT.CLUSTER", "CREATE", cluster, "2", .. members]));

        Assert.Matches("^(OK|MOVED )", await SendForTextAsync(group.Servers[1], "SET", "a", "1"));
    }

    [Fact]
    public async Task A_server_with_a_password_cannot_join_a_group_without_one()
    {
        await using var group = await InProcess.FormGroupAsync(1);
        var newNode = await group.AddServerAsync("--requirepass", "its-own");
        using var connection = new TestConnection(newNode.Endpoint.Port);
        connection.Execute("AUTH its-own");

        var reply = $"{connection.Execute($"RAFT.CLUSTER JOIN {group.Servers[0].Endpoint}")}";

        Assert.EndsWith("(requirepass must be the same on all nodes)", reply, StringComparison.Ordinal);
        Assert.DoesNotContain("its-own", reply, StringComparison.Ordinal);
        Assert.Equal("1", await RaftGroupServers.InfoAsync(group.Servers[0], "raft_num_nodes"));
    }

    [Fact]
    public async Task A_client_cannot_read_the_secret_that_a_server_needs_to_join()
    {
        await using var group = await InProcess.StartNodesAsync(1);

        var settings = (await SendAsync(group.Servers[0], "CONFIG", "GET", "raft.secret", "raft.*")).AsMap();

        Assert.Contains("raft.port", settings.Keys);
        Assert.DoesNotContain("raft.secret", settings.Keys);
    }

    [Fact]
    public async Task A_server_with_the_wrong_secret_gets_an_error_and_joins_once_the_secret_is_fixed()
    {
        await using var group = await InProcess.StartNodesAsync(1);
        await SendForTextAsync(group.Servers[0], "RAFT.CLUSTER", "INIT");
        string[] arguments = ["--raft.enabled", "yes", "--raft.port", $"{FreePorts.Next()}", "--raft.secret"];
        await using var newNode = await InProcess.StartAsync([.. arguments, "another"]);

        var reply = await SendForTextAsync(newNode, "RAFT.CLUSTER", "JOIN", $"{group.Servers[0].Endpoint}");

        Assert.StartsWith(
            "ERR joined the group as node 2, but cannot communicate with any other node: node ", reply, StringComparison.Ordinal);
        Assert.Contains("different values for raft.secret", reply, StringComparison.Ordinal);
        Assert.Matches(@"^CLUSTERDOWN No raft leader: .*raft\.secret$", await SendForTextAsync(newNode, "SET", "a", "1"));
        await newNode.RestartAsync([.. arguments, RaftGroupServers.Secret]);
        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(newNode, "raft_is_voting") == "yes");
    }

    [Fact]
    public async Task Joining_without_the_group_password_fails_immediately()
    {
        await using var group = await InProcess.StartNodesAsync(1, "--requirepass", "right");
        await using var newNode = await InProcess.StartAsync("--raft.enabled", "yes", "--raft.port", $"{FreePorts.Next()}");

        Assert.Matches(
            $"^ERR failed to connect to cluster for join: {group.Servers[0].Endpoint}: .*NOAUTH",
            await SendForTextAsync(newNode, "RAFT.CLUSTER", "JOIN", $"{group.Servers[0].Endpoint}"));
    }

    /// <summary>
    /// Verifies that a duplicate node ID fails immediately. Followers redirect the request to the leader, so trying the next address
    /// wouldn't help.
    /// </summary>
    [Fact]
    public async Task Joining_with_a_duplicate_node_ID_fails_immediately()
    {
        await using var group = await InProcess.FormGroupAsync();
        var newNode = await group.AddServerAsync("--raft.id", "1");

        Assert.EndsWith(
            "ERR node id has already been used in this cluster",
            await SendForTextAsync(newNode, ["RAFT.CLUSTER", "JOIN", .. group.Servers.Take(3).Select(server => $"{server.Endpoint}")]),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_later_JOIN_supersedes_a_JOIN_to_an_unreachable_address()
    {
        await using var group = await InProcess.StartNodesAsync(2);
        var (first, newNode) = (group.Servers[0], group.Servers[1]);
        await SendForTextAsync(first, "RAFT.CLUSTER", "INIT");

        var wrong = SendForTextAsync(newNode, "RAFT.CLUSTER", "JOIN", $"127.0.0.1:{FreePorts.Next()}");
        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(newNode, "raft_state") == "joining");

        Assert.Equal("OK", await SendForTextAsync(newNode, "RAFT.CLUSTER", "JOIN", $"{first.Endpoint}"));
        Assert.StartsWith("ERR this request was superseded by a later RAFT.CLUSTER JOIN", await wrong, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_JOIN_that_times_out_reports_the_last_error()
    {
        await using var group = await InProcess.StartNodesAsync(1, "--raft.join-timeout", "2000");

        var address = $"127.0.0.1:{FreePorts.Next()}";
        Assert.Matches(
            $"^ERR failed to connect to cluster for join: {address}: .*refused",
            await SendForTextAsync(group.Servers[0], "RAFT.CLUSTER", "JOIN", address));
    }

    [Theory]
    [InlineData("")]
    [InlineData("secret")]
    public async Task JOIN_works_when_HELLO_is_disabled(string password)
    {
        await using var group = await InProcess.StartNodesAsync(2, "--rename-command", "HELLO", "", "--requirepass", password);
        var (first, newNode) = (group.Servers[0], group.Servers[1]);
        using var toFirst = new TestConnection(first.Endpoint.Port);
        using var toNewNode = new TestConnection(newNode.Endpoint.Port);
        toFirst.Execute($"AUTH {password}");
        toNewNode.Execute($"AUTH {password}");
        toFirst.Execute("RAFT.CLUSTER INIT");

        Assert.Equal("OK", toNewNode.Execute($"RAFT.CLUSTER JOIN {first.Endpoint}").AsString());
    }

    [Fact]
    public async Task Joining_a_non_TLS_port_with_TLS_fails_with_a_hint()
    {
        using var certificates = new Certificates();
        var (file, key) = certificates.SelfSigned("node");
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        await using var group = await InProcess.StartNodesAsync(
            1, "--raft.join-timeout", "2000", "--tls-port", $"{FreePorts.Next()}", "--tls-cluster", "yes",
            "--tls-cert-file", file, "--tls-key-file", key, "--tls-ca-cert-file", file);

        Assert.EndsWith(
            "(the address must be a node's tls-port)",
            await SendForTextAsync(group.Servers[0], "RAFT.CLUSTER", "JOIN", $"{silent.LocalEndpoint}"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task JOIN_skips_the_address_of_the_joining_server()
    {
        await using var group = await InProcess.StartNodesAsync(2);
        var (first, newNode) = (group.Servers[0], group.Servers[1]);
        await SendForTextAsync(first, "RAFT.CLUSTER", "INIT");

        Assert.StartsWith(
            "ERR a node cannot join itself",
            await SendForTextAsync(newNode, "RAFT.CLUSTER", "JOIN", $"localhost:{newNode.Endpoint.Port}"),
            StringComparison.Ordinal);
        Assert.Equal("OK", await SendForTextAsync(newNode, "RAFT.CLUSTER", "JOIN", $"{newNode.Endpoint}", $"{first.Endpoint}"));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Joining_through_the_peer_port_fails_with_a_hint()
    {
        await using var group = await InProcess.StartNodesAsync(0);
        var port = FreePorts.Next();
        var first = await group.AddServerAsync("--raft.port", $"{port}");
        var newNode = await group.AddServerAsync("--raft.join-timeout", "7000");
        await SendForTextAsync(first, "RAFT.CLUSTER", "INIT");

        Assert.Equal(
            $"ERR failed to connect to cluster for join: 127.0.0.1:{port}: the address did not respond like a Redis server. "
                + "Specify the node's client port, not raft.port. "
                + "To connect to a tls-port, set tls-cluster yes on this server and use a certificate that the node trusts",
            await SendForTextAsync(newNode, "RAFT.CLUSTER", "JOIN", $"127.0.0.1:{port}"));
    }

    [Fact]
    public async Task A_server_that_has_just_created_a_group_cannot_join_another()
    {
        await using var group = await InProcess.StartNodesAsync(2);
        await SendForTextAsync(group.Servers[0], "RAFT.CLUSTER", "INIT");
        await SendForTextAsync(group.Servers[1], "RAFT.CLUSTER", "INIT");

        Assert.Equal(
            "ERR Already cluster member", await SendForTextAsync(group.Servers[1], "RAFT.CLUSTER", "JOIN", $"{group.Servers[0].Endpoint}"));
    }

    [Fact]
    public async Task A_node_that_lost_its_data_rejoins_and_replaces_its_old_ID()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var empty = group.Servers.First(server => server != leader);
        var id = await RaftGroupServers.InfoAsync(empty, "raft_node_id");
        await empty.KillAsync();
        Directory.Delete(Path.Combine(empty.DataDirectory, "raft"), recursive: true);
        await group.RestartAsync(empty);

        Assert.Equal("OK", await SendForTextAsync(empty, "RAFT.CLUSTER", "JOIN", $"{leader.Endpoint}"));

        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(empty, "raft_is_voting") == "yes");
        Assert.Equal("3", await RaftGroupServers.InfoAsync(leader, "raft_num_nodes"));
        Assert.NotEqual(id, await RaftGroupServers.InfoAsync(empty, "raft_node_id"));
    }

    [Fact]
    public async Task A_removed_leader_explains_how_to_rejoin()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        Assert.Equal(
            "OK", await SendForTextAsync(leader, "RAFT.NODE", "REMOVE", (await RaftGroupServers.InfoAsync(leader, "raft_node_id"))!));
        var next = await group.LeaderAsync(except: leader);

        const string Reason = "NOCLUSTER This server was removed from its Raft Cluster: restart it before joining a Raft group again";
        await Eventually.Is(async () => await SendForTextAsync(leader, "GET", "a") == Reason);
        Assert.Equal(Reason, $"NOCLUSTER {await RaftGroupServers.InfoAsync(leader, "raft_problem")}");
        Assert.Null(await RaftGroupServers.InfoAsync(next, "raft_problem"));
        Assert.Equal(Reason, await SendForTextAsync(leader, "RAFT.CLUSTER", "JOIN", $"{next.Endpoint}"));

        await leader.StopAsync();
        await group.RestartAsync(leader);
        Assert.Equal("OK", await SendForTextAsync(leader, "RAFT.CLUSTER", "JOIN", $"{next.Endpoint}"));
    }

    [Fact]
    public async Task A_node_removed_while_offline_reports_it_and_rejoins_with_an_empty_directory()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var offline = group.Servers.First(server => server != leader);
        var id = (await RaftGroupServers.InfoAsync(offline, "raft_node_id"))!;
        await offline.KillAsync();
        Assert.Equal("OK", await SendForTextAsync(leader, "RAFT.NODE", "REMOVE", id));
        await group.RestartAsync(offline);

        await Eventually.Is(async () => (await SendForTextAsync(offline, "GET", "a")).StartsWith(
            $"CLUSTERDOWN No raft leader: node {id} was removed", StringComparison.Ordinal));
        Assert.StartsWith($"node {id} was removed", await RaftGroupServers.InfoAsync(offline, "raft_problem"), StringComparison.Ordinal);
        Assert.Contains(
            "removed from this cluster",
            await SendForTextAsync(offline, "RAFT.CLUSTER", "JOIN", $"{leader.Endpoint}"),
            StringComparison.Ordinal);

        await offline.KillAsync();
        Directory.Delete(Path.Combine(offline.DataDirectory, "raft"), recursive: true);
        await group.RestartAsync(offline);
        Assert.Equal("OK", await SendForTextAsync(offline, "RAFT.CLUSTER", "JOIN", $"{leader.Endpoint}"));
    }
}

using System.Globalization;
using RaftNode.Tests.Commands;
using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests a Raft group of real servers from a client's point of view.</summary>
public sealed class GroupTests
{
    private const string NoGroup =
        "NOCLUSTER No Raft Cluster: use RAFT.CLUSTER INIT to create one, or RAFT.CLUSTER JOIN <address> to join one";

    [Fact]
    public async Task Writes_are_replicated_and_survive_a_leader_failure()
    {
        await using var group = await RaftGroupServers.FormAsync(3, InProcess.LongElectionTimeout);
        var first = await group.LeaderAsync();
        for (var i = 0; i < 100; i++)
        {
            Assert.Equal("OK", await SendForTextAsync(first, "SET", $"key:{i}", $"value:{i}"));
        }

        await first.KillAsync();
        var second = await group.LeaderAsync();

        Assert.NotEqual(first, second);
        Assert.Equal("value:7", await SendForTextAsync(second, "GET", "key:7"));
        Assert.Equal("100", await SendForTextAsync(second, "DBSIZE"));
        Assert.Equal("OK", await SendForTextAsync(second, "SET", "key:7", "later"));
        await group.RestartAsync(first);
        await Eventually.Is(async () =>
            await SendForTextAsync(first, "DEBUG", "DIGEST") == await SendForTextAsync(second, "DEBUG", "DIGEST"));
    }

    [Fact]
    public async Task Command_stats_on_a_follower_exclude_idle_time_before_a_replicated_command()
    {
        await using var group = await InProcess.FormGroupAsync(2, "--enable-debug-command", "yes");
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);
        await SendForTextAsync(follower, "PING");
        await SendForTextAsync(leader, "DEBUG", "SLEEP", "0.3");

        // The second write completes once the follower has received it, along with the commit index of the first write.
        // Don't send the follower any commands until then.
        await SendForTextAsync(leader, "SET", "a", "1");
        await SendForTextAsync(leader, "SET", "a", "2");

        var line = (await SendForTextAsync(follower, "INFO", "commandstats")).Split('\n')
            .Single(text => text.StartsWith("cmdstat_set:", StringComparison.Ordinal));
        Assert.InRange(int.Parse(line.Split("usec=")[1].Split(',')[0], CultureInfo.InvariantCulture), 0, 250_000);
    }

    [Fact]
    public async Task A_node_knows_the_leader_right_after_joining()
    {
        await using var group = await InProcess.StartNodesAsync(2);
        await SendForTextAsync(group.Servers[0], "RAFT.CLUSTER", "INIT");
        Assert.Equal("OK", await SendForTextAsync(group.Servers[1], "RAFT.CLUSTER", "JOIN", $"{group.Servers[0].Endpoint}"));

        Assert.Equal($"MOVED 15495 {group.Servers[0].Endpoint}", await SendForTextAsync(group.Servers[1], "SET", "a", "1"));
    }

    [Fact]
    public async Task A_follower_redirects_writes_to_the_leader()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);

        Assert.Equal($"MOVED 15495 {leader.Endpoint}", await SendForTextAsync(follower, "SET", "a", "1"));
        Assert.Equal($"MOVED 0 {leader.Endpoint}", await SendForTextAsync(follower, "FLUSHALL"));
        Assert.Equal("PONG", await SendForTextAsync(follower, "PING"));
        Assert.Equal(
            $"[{leader.Endpoint.Host}, {leader.Endpoint.Port}]",
            await SendForTextAsync(follower, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "any"));
        Assert.StartsWith(
            $"[[0, 16383, [{leader.Endpoint.Host}, {leader.Endpoint.Port}, ",
            await SendForTextAsync(follower, "CLUSTER", "SLOTS"),
            StringComparison.Ordinal);
        Assert.StartsWith(
            $"[slave, {leader.Endpoint.Host}, {leader.Endpoint.Port}, connected, ",
            await SendForTextAsync(follower, "ROLE"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task CLUSTER_INFO_and_CLUSTER_NODES_describe_the_group()
    {
        await using var group = await InProcess.FormGroupAsync(1);
        await group.LeaderAsync();

        var info = (await RaftGroupServers.SendAsync(group.Servers[0], "CLUSTER", "INFO")).AsString();
        var nodes = (await RaftGroupServers.SendAsync(group.Servers[0], "CLUSTER", "NODES")).AsString();

        Assert.StartsWith("cluster_state:ok\r\n", info, StringComparison.Ordinal);
        Assert.Matches($"^[0-9a-f]{{40}} {group.Servers[0].Endpoint}@[0-9]+ myself,master - ", nodes);
    }

    [Fact]
    public async Task A_server_belongs_to_no_group_until_it_is_initialized()
    {
        await using var group = await InProcess.StartNodesAsync(1);

        Assert.Equal(NoGroup, await SendForTextAsync(group.Servers[0], "GET", "a"));
        Assert.StartsWith(
            "ERR cluster id must be 32 characters",
            await SendForTextAsync(group.Servers[0], "RAFT.CLUSTER", "INIT", "short"),
            StringComparison.Ordinal);
        Assert.Equal(
            "OK 0123456789abcdef0123456789abcdef",
            await SendForTextAsync(group.Servers[0], "RAFT.CLUSTER", "INIT", "0123456789abcdef0123456789abcdef"));
        Assert.Equal("ERR Already cluster member", await SendForTextAsync(group.Servers[0], "RAFT.CLUSTER", "INIT"));
        await group.LeaderAsync();
        Assert.Equal("OK", await SendForTextAsync(group.Servers[0], "SET", "a", "1"));
        await group.RestartAsync(group.Servers[0]);
        await group.LeaderAsync();
        Assert.Equal("1", await SendForTextAsync(group.Servers[0], "GET", "a"));
    }

    [Fact]
    public async Task A_retried_RAFT_NODE_ADD_returns_the_same_node_ID()
    {
        await using var group = await InProcess.FormGroupAsync(1);
        var leader = await group.LeaderAsync();
        string[] newNode = ["127.0.0.1:1", "127.0.0.1:2"];

        var first = await RaftGroupServers.SendAsync(leader, ["RAFT.NODE", "ADD", "0", .. newNode]);
        var again = await RaftGroupServers.SendAsync(leader, ["RAFT.NODE", "ADD", "0", .. newNode]);
        var other = await RaftGroupServers.SendAsync(leader, "RAFT.NODE", "ADD", "0", "127.0.0.1:3", "127.0.0.1:4");
        string[] named = ["RAFT.NODE", "ADD", "9", "127.0.0.1:5", "127.0.0.1:6"];
        var firstNamed = await RaftGroupServers.SendAsync(leader, named);
        var againNamed = await RaftGroupServers.SendAsync(leader, named);

        Assert.Equal(
            ["2", "2", "3", "9", "9"],
            new[] { first, again, other, firstNamed, againNamed }.Select(reply => $"{(reply.IsError ? reply : reply.AsArray()[0])}"));
        Assert.Equal("4", await RaftGroupServers.InfoAsync(leader, "raft_num_nodes"));
    }

    [Fact]
    public async Task A_leader_that_removes_itself_replies_after_the_removal_commits()
    {
        await using var group = await InProcess.FormGroupAsync(5);
        for (var i = 0; i < 3; i++)
        {
            var leader = await group.LeaderAsync();
            Assert.Equal(
                "OK", await SendForTextAsync(leader, "RAFT.NODE", "REMOVE", (await RaftGroupServers.InfoAsync(leader, "raft_node_id"))!));
            await leader.KillAsync();
        }
    }

    /// <summary>
    /// Verifies that a leader without a quorum neither acknowledges nor exposes uncommitted writes (scenarios J5 and B15).
    /// </summary>
    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_leader_without_a_quorum_does_not_reply_with_uncommitted_data()
    {
        await using var group = await InProcess.FormGroupAsync();
        var old = await group.LeaderAsync();
        Assert.Equal("OK", await SendForTextAsync(old, "SET", "a", "before"));
        var others = group.Servers.Where(server => server != old).ToArray();
        using var writer = new TestConnection(old.Endpoint.Port);
        using var reader = new TestConnection(old.Endpoint.Port);
        using var watcher = new TestConnection(old.Endpoint.Port);
        foreach (var other in others)
        {
            other.Pause();
        }

        writer.Send(Words("SET", "a", "lost"));
        reader.Send(Words("GET", "a"));

        // WATCH must wait too. After its reply, the client may read from another node and must see all earlier changes.
        watcher.Send(Words("WATCH", "a"));

        Assert.StartsWith("TIMEOUT", writer.Receive().AsString(), StringComparison.Ordinal);
        Assert.StartsWith("TIMEOUT", reader.Receive().AsString(), StringComparison.Ordinal);
        Assert.StartsWith("TIMEOUT", watcher.Receive().AsString(), StringComparison.Ordinal);
        Assert.Throws<IOException>(() => writer.Receive());
        foreach (var other in others)
        {
            other.Resume();
        }

        var leader = await group.LeaderAsync();
        Assert.Contains(await SendForTextAsync(leader, "GET", "a"), new[] { "before", "lost" });
    }

    [Fact]
    public async Task Leadership_is_transferred_to_the_specified_node()
    {
        await using var group = await InProcess.FormGroupAsync();
        var old = await group.LeaderAsync();
        var next = group.Servers.First(server => server != old);
        var id = await RaftGroupServers.InfoAsync(next, "raft_node_id");

        Assert.Equal("OK", await SendForTextAsync(old, "RAFT.TRANSFER_LEADER", id!));

        Assert.Equal(next, await group.LeaderAsync(except: old));
        Assert.Equal("OK", await SendForTextAsync(next, "SET", "a", "1"));
        Assert.Equal("ERR not leader", await SendForTextAsync(old, "RAFT.TRANSFER_LEADER"));
    }

    [Fact]
    public async Task Leadership_transfer_skips_a_node_that_is_down()
    {
        await using var group = await InProcess.FormGroupAsync(3);
        var leader = await group.LeaderAsync();
        using var client = new TestConnection(leader.Endpoint.Port);
        Assert.Equal("OK", client.Execute("SET a 1").AsString());
        Assert.Equal(2, client.Execute("WAIT 2 0").AsInt64());
        await group.Servers.First(server => server != leader).KillAsync();

        Assert.Equal("OK", await SendForTextAsync(leader, "RAFT.TRANSFER_LEADER"));
    }

    [Fact]
    public async Task A_node_that_was_offline_receives_a_snapshot_from_the_leader()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var offline = group.Servers.First(server => server != leader);
        await offline.KillAsync();
        for (var i = 0; i < 100; i++)
        {
            await SendForTextAsync(leader, "RPUSH", "list", $"{i}");
        }

        // Take two snapshots, because two are retained and the log is compacted only up to the older one.
        Assert.Equal("OK", await SendForTextAsync(leader, "RAFT.SNAPSHOT"));
        await SendForTextAsync(leader, "SET", "a", "1");
        Assert.Equal("OK", await SendForTextAsync(leader, "RAFT.SNAPSHOT"));
        await group.RestartAsync(offline);

        await Eventually.Is(async () =>
            await SendForTextAsync(offline, "DEBUG", "DIGEST") == await SendForTextAsync(leader, "DEBUG", "DIGEST"));
        Assert.Equal("1", await RaftGroupServers.InfoAsync(offline, "raft_snapshots_received"));
    }

    /// <summary>
    /// Verifies that deduplication records a request without storing its oversized reply. The largest replies wouldn't fit in a snapshot.
    /// </summary>
    [Fact]
    public async Task A_request_with_an_oversized_reply_is_still_deduplicated()
    {
        await using var group = await InProcess.FormGroupAsync(1);
        var server = await group.LeaderAsync();
        await SendForTextAsync(server, "SETRANGE", "long", $"{70 << 20}", "x");

        Assert.Equal(
            (70 << 20) + 1, (await RaftGroupServers.SendAsync(server, "RAFT.ONCE", "77", "1", "0", "GETDEL", "long")).AsString().Length);
        Assert.StartsWith(
            "ERR the request was executed before",
            await SendForTextAsync(server, "RAFT.ONCE", "77", "1", "0", "GETDEL", "long"),
            StringComparison.Ordinal);
    }

    /// <summary>Verifies that every leader deduplicates a retried request, even after a snapshot and a restart (scenario B13).</summary>
    [Fact]
    public async Task A_retried_RAFT_ONCE_request_is_applied_exactly_once()
    {
        await using var group = await InProcess.FormGroupAsync();
        var first = await group.LeaderAsync();
        Assert.Equal("1", await SendForTextAsync(first, "RAFT.ONCE", "77", "1", "0", "INCR", "counter"));
        Assert.Equal("1", await SendForTextAsync(first, "RAFT.ONCE", "77", "1", "0", "INCR", "counter"));
        Assert.StartsWith(
            "WRONGTYPE", await SendForTextAsync(first, "RAFT.ONCE", "77", "2", "0", "RPUSH", "counter", "x"), StringComparison.Ordinal);
        Assert.StartsWith(
            "ERR wrong number", await SendForTextAsync(first, "RAFT.ONCE", "77", "3", "1", "SET", "counter"), StringComparison.Ordinal);
        Assert.StartsWith(
            "ERR 'multi' cannot be executed",
            await SendForTextAsync(first, "RAFT.ONCE", "77", "3", "1", "MULTI"),
            StringComparison.Ordinal);
        Assert.StartsWith("ERR RAFT.DONE", await SendForTextAsync(first, "RAFT.DONE", "77", "3", "1", "0", "x"), StringComparison.Ordinal);
        await first.KillAsync();

        var second = await group.LeaderAsync();
        Assert.Equal("1", await SendForTextAsync(second, "RAFT.ONCE", "77", "1", "0", "INCR", "counter"));
        Assert.Equal("2", await SendForTextAsync(second, "RAFT.ONCE", "77", "4", "0", "INCR", "counter"));
        Assert.Equal("OK", await SendForTextAsync(second, "RAFT.SNAPSHOT"));
        await group.RestartAsync(first);
        await second.KillAsync();
        await group.RestartAsync(second);

        var third = await group.LeaderAsync();
        Assert.Equal("2", await SendForTextAsync(third, "RAFT.ONCE", "77", "4", "0", "INCR", "counter"));
        Assert.Equal("3", await SendForTextAsync(third, "RAFT.ONCE", "77", "5", "4", "INCR", "counter"));
        Assert.StartsWith(
            "ERR sequence 4", await SendForTextAsync(third, "RAFT.ONCE", "77", "4", "3", "INCR", "counter"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_follower_serves_reads_that_the_leader_has_confirmed()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);
        using var reader = new TestConnection(follower.Endpoint.Port);
        for (var i = 0; i < 50; i++)
        {
            Assert.Equal("OK", await SendForTextAsync(leader, "SET", "a", $"{i}"));
            Assert.Equal($"{i}", reader.Execute("GET a").AsString());
        }

        Assert.StartsWith("MOVED", reader.Execute("SET a 1").AsString(), StringComparison.Ordinal);
        Assert.Equal("OK", reader.Execute("RAFT.READS LINEARIZABLE").AsString());
        Assert.StartsWith("MOVED", reader.Execute("GET a").AsString(), StringComparison.Ordinal);
        Assert.Equal("OK", reader.Execute("RAFT.READS FOLLOWER").AsString());
        Assert.Equal("49", reader.Execute("GET a").AsString());
    }

    [Fact]
    public async Task A_follower_batches_read_index_requests_for_a_pipeline()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);
        using var reader = new TestConnection(follower.Endpoint.Port);
        Assert.Equal("OK", reader.Execute("RAFT.READS FOLLOWER").AsString());
        Assert.Equal("OK", await SendForTextAsync(leader, "SET", "a", "1"));
        var before = long.Parse((await RaftGroupServers.InfoAsync(follower, "raft_read_rounds"))!);

        var replies = reader.ExecuteAll([.. Enumerable.Repeat(Words("GET", "a"), 100)]);

        Assert.All(replies, reply => Assert.Equal("1", reply.AsString()));

        // The pipeline may arrive in several chunks.
        Assert.InRange(long.Parse((await RaftGroupServers.InfoAsync(follower, "raft_read_rounds"))!) - before, 1, 10);
    }

    [Fact]
    public async Task A_follower_without_a_leader_serves_only_stale_reads_within_their_bound()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);
        Assert.Equal("OK", await SendForTextAsync(leader, "SET", "a", "1"));
        using var stale = new TestConnection(follower.Endpoint.Port);
        using var strict = new TestConnection(follower.Endpoint.Port);
        using var confirmed = new TestConnection(follower.Endpoint.Port);
        Assert.Equal("OK", stale.Execute($"RAFT.READS STALE {long.MaxValue}").AsString());
        Assert.Equal("OK", stale.Execute("RAFT.READS STALE 60000").AsString());
        Assert.Equal("OK", strict.Execute("RAFT.READS STALE 2000").AsString());
        Assert.Equal("OK", confirmed.Execute("RAFT.READS FOLLOWER").AsString());
        await Eventually.Is(() => stale.Execute("GET a").AsString() == "1");
        Assert.Equal("1", strict.Execute("GET a").AsString());
        foreach (var server in group.Servers.Where(server => server != follower))
        {
            server.Pause();
        }

        Assert.Equal("1", stale.Execute("GET a").AsString());
        Assert.True(confirmed.Execute("GET a").IsError);
        await Eventually.Is(() => strict.Execute("GET a").IsError);
        Assert.Equal("1", stale.Execute("GET a").AsString());
        foreach (var server in group.Servers)
        {
            server.Resume();
        }
    }

    [Fact]
    public async Task Info_and_metrics_report_the_group_state()
    {
        var port = FreePorts.Next();
        await using var group = await InProcess.StartNodesAsync(2);
        var leader = await group.AddServerAsync("--http-port", $"{port}");
        await RaftGroupServers.SendAsync(leader, "RAFT.CLUSTER", "INIT");
        await group.LeaderAsync();
        foreach (var server in group.Servers.Where(server => server != leader))
        {
            Assert.Equal("OK", await SendForTextAsync(server, "RAFT.CLUSTER", "JOIN", $"{leader.Endpoint}"));
        }

        await SendForTextAsync(leader, "SET", "a", "1");
        await Eventually.Is(async () =>
            (await SendForTextAsync(leader, "INFO", "replication")).Contains("connected_slaves:2", StringComparison.Ordinal));
        Assert.StartsWith(
            "# Replication\r\nrole:master\r\n", await SendForTextAsync(leader, "INFO", "replication"), StringComparison.Ordinal);
        Assert.Contains(
            $"role:slave\r\nmaster_host:{leader.Endpoint.Host}\r\nmaster_port:{leader.Endpoint.Port}\r\nmaster_link_status:up\r\n",
            await SendForTextAsync(group.Servers[0], "INFO", "replication"),
            StringComparison.Ordinal);
        using var client = new HttpClient();
        var metrics = "";
        await Eventually.Is(async () =>
        {
            metrics = await client.GetStringAsync(new Uri($"http://127.0.0.1:{port}/metrics"));
            return metrics.Contains("raftnode_raft_peer_lag{member=\"3\"} 0\n", StringComparison.Ordinal)
                && metrics.Contains("raftnode_raft_peer_round_trip_seconds{member=\"2\"} 0.0", StringComparison.Ordinal);
        });
        Assert.Contains("raftnode_raft_is_leader 1\n", metrics, StringComparison.Ordinal);
        Assert.Contains("raftnode_raft_peer_connected{member=\"2\"} 1\n", metrics, StringComparison.Ordinal);
        Assert.Matches("raftnode_raft_agreement_duration_seconds_count [1-9]", metrics);
        Assert.Contains("raftnode_raft_proposals_failed_total 0\n", metrics, StringComparison.Ordinal);
    }

    /// <summary>
    /// Verifies that the leader transfers leadership before it exits, so a rolling restart doesn't wait for an election timeout.
    /// </summary>
    [Theory]
    [InlineData(null)]
    [InlineData("SHUTDOWN")]
    [Trait("Duration", "Long")]
    public async Task A_leader_transfers_leadership_before_it_shuts_down(string? command)
    {
        await using var group = await RaftGroupServers.FormAsync(3, InProcess.LongElectionTimeout);
        var leader = await group.LeaderAsync();
        var term = long.Parse((await RaftGroupServers.InfoAsync(leader, "raft_current_term"))!);
        using var client = new TestConnection(leader.Endpoint.Port);
        Assert.Equal("OK", client.Execute("SET a 1").AsString());

        if (command is not null)
        {
            client.Send(CommandRunner.Words(command));
            await Eventually.Is(() => !leader.IsRunning);
        }

        await leader.StopAsync();

        Assert.Equal(0, leader.ExitCode);
        var next = await group.LeaderAsync();
        Assert.Equal(term + 1, long.Parse((await RaftGroupServers.InfoAsync(next, "raft_current_term"))!));
        Assert.Equal("1", await SendForTextAsync(next, "GET", "a"));
    }

    [Fact]
    public async Task A_leader_stopped_during_a_leadership_transfer_exits_after_the_transfer()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var next = group.Servers.First(server => server != leader);
        using var client = new TestConnection(leader.Endpoint.Port);
        var transfer = $"RAFT.TRANSFER_LEADER {await InfoAsync(next, "raft_node_id")}";
        next.Pause();

        // Commands that arrive together are executed together, so the PONG shows that the transfer has started.
        client.SendAll([CommandRunner.Words("PING"), CommandRunner.Words(transfer)]);
        Assert.Equal("PONG", client.Receive().AsString());

        var end = leader.StopAsync();
        next.Resume();

        Assert.Equal("OK", client.Receive().AsString());
        await end;
        Assert.Equal(next, await group.LeaderAsync());
    }

    [Fact]
    public async Task RAFT_CLUSTER_INIT_fails_while_the_peer_port_is_in_use()
    {
        using var taken = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        taken.Start();
        var port = ((System.Net.IPEndPoint)taken.LocalEndpoint).Port;
        await using var group = await InProcess.StartNodesAsync(0);
        var server = await group.AddServerAsync("--raft.port", $"{port}");

        Assert.StartsWith(
            "ERR failed to start this server as a Raft node",
            await SendForTextAsync(server, "RAFT.CLUSTER", "INIT"),
            StringComparison.Ordinal);
        Assert.Equal(NoGroup, await SendForTextAsync(server, "GET", "a"));
        taken.Stop();

        // Retry, because a child process that another test is starting may briefly hold a copy of the socket.
        await Eventually.Is(async () =>
            (await SendForTextAsync(server, "RAFT.CLUSTER", "INIT")).StartsWith("OK", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("SAVE", "ERR not supported in Raft mode: data is persisted in the Raft log. Use RAFT.SNAPSHOT to compact the log")]
    [InlineData("BGREWRITEAOF", "ERR not supported in Raft mode: data is persisted in the Raft log. Use RAFT.SNAPSHOT to compact the log")]
    [InlineData(
        "CONFIG SET maxclients 100 AppendOnly YES",
        "ERR CONFIG SET failed (possibly related to argument 'appendonly') - "
        + "the AOF can't be enabled because the Raft log already persists the data")]
    public async Task A_Raft_node_rejects_RDB_and_AOF_persistence(string command, string error)
    {
        await using var group = await InProcess.StartNodesAsync(1);

        Assert.Equal(error, await SendForTextAsync(group.Servers[0], command.Split(' ')));
        Assert.Equal("OK", await SendForTextAsync(group.Servers[0], "CONFIG", "SET", "appendonly", "no"));
    }

    private static IReadOnlyList<byte[]> Words(params string[] words) => [.. words.Select(System.Text.Encoding.UTF8.GetBytes)];
}

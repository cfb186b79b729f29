using RaftNode.Tests.Commands;
using TestServers;

namespace RaftNode.Tests.Server.Features.Raft.Proxying;

/// <summary>Tests a follower that forwards client requests to the leader.</summary>
public sealed class FollowerProxyTests
{
    /// <summary>The settings that enable follower proxying.</summary>
    private static readonly string[] Forwarding = ["--raft.follower-proxy", "yes"];

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_follower_relays_the_replies_of_the_leader_byte_for_byte(int protocol)
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        using var direct = new ByteConnection(leader.Endpoint.Port);
        using var proxied = new ByteConnection(GetFollower(group, leader).Endpoint.Port);
        foreach (var client in new[] { direct, proxied })
        {
            client.Execute($"HELLO {protocol}");
        }

        direct.Execute("RPUSH l a b c", "HSET h f 1", "ZADD z 1.5 a inf b", "SET s \"\\r\\n\"");
        string[] requests =
        [
            "LRANGE l 0 -1", "HGETALL h", "ZRANGE z 0 -1 WITHSCORES", "ZSCORE z a", "GET s", "GET missing", "LPOP missing 2", "INCR l",
            "OBJECT ENCODING l",
            "SMISMEMBER missing a b", "DBSIZE", "GET", "NOSUCH command", "PING", "EVALSHA",
        ];

        var expected = direct.Execute(requests);

        Assert.Equal(expected, proxied.Execute(requests));
        Assert.Equal(expected, string.Concat(requests.Select(request => proxied.Execute(request))));
        Assert.Equal(direct.Execute("MULTI", "INCR n", "LRANGE l 0 -1", "ECHO hi", "GET h", "EXEC").Replace(
            ":1\r\n", ":2\r\n", StringComparison.Ordinal), proxied.Execute("MULTI", "INCR n", "LRANGE l 0 -1", "ECHO hi", "GET h", "EXEC"));
    }

    [Fact]
    public async Task A_follower_authenticates_to_the_leader_with_the_shared_password()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        using var proxied = new TestConnection(GetFollower(group, leader).Endpoint.Port);
        using var atLeader = new TestConnection(leader.Endpoint.Port);

        Assert.Equal("OK", atLeader.Execute("CONFIG SET requirepass secret").AsString());
        Assert.StartsWith(
            "NOTLEADER Failed to proxy command: cannot reach the leader at ",
            proxied.Execute("SET a 1").AsString(),
            StringComparison.Ordinal);
        Assert.Equal("OK", proxied.Execute("CONFIG SET requirepass secret").AsString());
        Assert.Equal("OK", proxied.Execute("SET a 1").AsString());
    }

    /// <summary>
    /// Verifies that reads go to the leader after WATCH. Without WATCH, the client may read stale data from the isolated follower.
    /// </summary>
    [Fact]
    public async Task Reads_after_WATCH_go_to_the_leader_even_in_stale_read_mode()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes", "--raft.election-timeout", "3000");
        var leader = await group.LeaderAsync();
        var follower = GetFollower(group, leader);
        using var proxied = new TestConnection(follower.Endpoint.Port);
        Assert.Equal("OK", proxied.Execute("SET a old").AsString());
        await Eventually.Is(async () => (await RaftGroupServers.SendAsync(follower, "GET", "a")).AsString() == "old");
        Assert.Equal("OK", proxied.Execute("RAFT.READS STALE 60000").AsString());
        await RaftGroupServers.SendAsync(follower, "RAFT.DEBUG", "CUTOFF", (await RaftGroupServers.InfoAsync(leader, "raft_node_id"))!);
        Assert.Equal("OK", (await RaftGroupServers.SendAsync(leader, "SET", "a", "new")).AsString());

        Assert.Equal("old", proxied.Execute("GET a").AsString());
        Assert.Equal("OK", proxied.Execute("WATCH a").AsString());
        Assert.Equal("new", proxied.Execute("GET a").AsString());
        await RaftGroupServers.SendAsync(follower, "RAFT.DEBUG", "CUTOFF");
    }

    [Fact]
    public async Task Forwarded_requests_use_the_database_protocol_and_reply_mode_of_the_client()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        using var direct = new TestConnection(leader.Endpoint.Port);
        using var proxied = new ByteConnection(GetFollower(group, leader).Endpoint.Port);

        Assert.Equal(
            "+OK\r\n+OK\r\n$3\r\none\r\n+OK\r\n$-1\r\n+OK\r\n",
            proxied.Execute("SELECT 1", "SET a one", "GET a", "SELECT 2", "GET a", "SET a two"));
        Assert.EndsWith("_\r\n", proxied.Execute("HELLO 3", "GET missing"), StringComparison.Ordinal);
        Assert.Equal("+RESET\r\n$-1\r\n+OK\r\n$3\r\none\r\n", proxied.Execute("RESET", "GET a", "SELECT 1", "GET a"));
        direct.Execute("SELECT 2");
        Assert.Equal("two", direct.Execute("GET a").AsString());
        Assert.Equal("+OK\r\n+OK\r\n", proxied.Execute(["CLIENT REPLY SKIP", "SET a quiet", "SET a loud", "SELECT 1"], replies: 2));
        Assert.Equal(
            "+OK\r\n+OK\r\n$3\r\ntwo\r\n",
            proxied.Execute(["CLIENT REPLY OFF", "SET b quiet", "CLIENT REPLY ON", "SELECT 2", "GET a"], replies: 3));
    }

    [Fact]
    public async Task WATCH_is_forwarded_to_the_leader()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        using var direct = new TestConnection(leader.Endpoint.Port);
        using var proxied = new TestConnection(GetFollower(group, leader).Endpoint.Port);

        Assert.Equal("[OK, OK, QUEUED, [OK]]", Execute(proxied, "WATCH a", "MULTI", "SET a 1", "EXEC"));
        Assert.Equal("[OK, 1]", Execute(proxied, "WATCH a", "GET a"));
        direct.Execute("SET a 2");
        Assert.Equal("[OK, QUEUED, (nil)]", Execute(proxied, "MULTI", "SET a 3", "EXEC"));
        Assert.Equal("[OK, 2]", Execute(proxied, "WATCH a", "GET a"));
        direct.Execute("SET a 4");
        Assert.Equal("[OK, OK, QUEUED, [OK]]", Execute(proxied, "UNWATCH", "MULTI", "SET a 5", "EXEC"));
        Assert.Equal("[OK, OK, OK]", Execute(proxied, "WATCH a", "MULTI", "DISCARD"));
        direct.Execute("SET a 6");
        Assert.Equal("[OK, QUEUED, [6]]", Execute(proxied, "MULTI", "GET a", "EXEC"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("SHUTDOWN")]
    public async Task A_graceful_leader_shutdown_fails_no_forwarded_request(string? command)
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        var port = GetFollower(group, leader).Endpoint.Port;
        using var ended = new CancellationTokenSource();
        var clients = Enumerable.Range(0, 6).Select(number => Task.Run(() =>
        {
            using var proxied = new TestConnection(port);
            var replies = new List<string>();
            while (!ended.IsCancellationRequested)
            {
                replies.Add(proxied.Execute($"INCR n{number}").ToString());
            }

            return replies;
        })).ToArray();
        await Eventually.Is(async () =>
            (await RaftGroupServers.SendAsync(leader, "EXISTS", "n0", "n1", "n2", "n3", "n4", "n5")).AsInt64() == 6);

        if (command is not null)
        {
            using var operatorsClient = new TestConnection(leader.Endpoint.Port);
            operatorsClient.Send(CommandRunner.Words(command));
            await Eventually.Is(() => !leader.IsRunning);
        }

        await leader.StopAsync();
        await ended.CancelAsync();

        foreach (var replies in await Task.WhenAll(clients))
        {
            Assert.Equal(Enumerable.Range(1, replies.Count).Select(number => $"{number}"), replies);
        }
    }

    /// <summary>
    /// Verifies that the follower uses the leader's new port. Otherwise, the follower would wait 40 seconds for a new leader.
    /// </summary>
    [Fact]
    public async Task Forwarding_continues_after_the_leader_changes_its_port()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes", "--raft.election-timeout", "10000");
        var leader = await group.LeaderAsync();
        using var atLeader = new TestConnection(leader.Endpoint.Port);
        using var proxied = new TestConnection(GetFollower(group, leader).Endpoint.Port);
        Assert.Equal("OK", atLeader.Execute($"CONFIG SET port {FreePorts.Next()}").AsString());

        Assert.Equal("OK", proxied.Execute("SET a 1").AsString());
        Assert.Equal("OK", atLeader.Execute($"CONFIG SET port {leader.Endpoint.Port}").AsString());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Read_transactions_wait_for_a_leader_without_blocking_other_clients()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var alone = GetFollower(group, await group.LeaderAsync());
        using var other = new TestConnection(alone.Endpoint.Port);
        await Task.WhenAll(group.Servers.Where(server => server != alone).Select(server => server.KillAsync()));
        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(alone, "raft_leader_id") == "-1");

        var readers = Enumerable.Range(0, 5).Select(_ => new TestConnection(alone.Endpoint.Port)).ToArray();
        foreach (var reader in readers)
        {
            Assert.Equal("[OK, QUEUED]", Execute(reader, "MULTI", "GET a"));
            reader.Send(CommandRunner.Words("EXEC"));
            Assert.Equal("PONG", other.Execute("PING").AsString());
        }

        foreach (var reader in readers)
        {
            Assert.StartsWith("EXECABORT", reader.Receive().AsString(), StringComparison.Ordinal);
            reader.Dispose();
        }
    }

    /// <summary>
    /// Verifies that a leader change aborts a transaction with watched keys, because changes to those keys may have been missed.
    /// </summary>
    [Fact]
    public async Task A_leader_change_aborts_a_transaction_with_watched_keys()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        var follower = GetFollower(group, leader);
        using var atFollower = new TestConnection(follower.Endpoint.Port);
        using var atLeader = new TestConnection(leader.Endpoint.Port);
        Assert.Equal("OK", atFollower.Execute("WATCH a").AsString());
        Assert.Equal("OK", atLeader.Execute("WATCH a").AsString());

        var followerId = (await RaftGroupServers.InfoAsync(follower, "raft_node_id"))!;
        Assert.Equal("OK", $"{await RaftGroupServers.SendAsync(leader, "RAFT.TRANSFER_LEADER", followerId)}");
        Assert.Equal(follower, await group.LeaderAsync(except: leader));
        await Eventually.Is(async () => (await RaftGroupServers.SendAsync(leader, "GET", "a")).IsNull);

        Assert.Equal("[OK, QUEUED, (nil)]", Execute(atFollower, "MULTI", "SET a 1", "EXEC"));
        Assert.Equal("[OK, QUEUED, (nil)]", Execute(atLeader, "MULTI", "SET a 1", "EXEC"));
        Assert.Equal("[OK, QUEUED, [OK]]", Execute(atFollower, "MULTI", "SET a 1", "EXEC"));
        Assert.Equal("[OK, QUEUED, [OK]]", Execute(atLeader, "MULTI", "SET a 1", "EXEC"));
    }

    [Fact]
    public async Task A_client_that_outpaces_the_leader_is_throttled_and_served()
    {
        const int Requests = 64;
        await using var group = await InProcess.FormGroupAsync(3, [.. Forwarding, "--client-query-buffer-limit", "8mb"]);
        var leader = await group.LeaderAsync();
        using var direct = new TestConnection(leader.Endpoint.Port);
        using var proxied = new TestConnection(GetFollower(group, leader).Endpoint.Port);
        Assert.Equal("OK", direct.Execute("CLIENT PAUSE 1000 WRITE").AsString());
        byte[][] request = ["SET"u8.ToArray(), "key"u8.ToArray(), new byte[1 << 19]];

        var sending = Task.Run(() =>
        {
            for (var i = 0; i < Requests; i++)
            {
                proxied.Send(request);
            }
        });

        for (var i = 0; i < Requests; i++)
        {
            Assert.Equal("OK", proxied.Receive().AsString());
        }

        await sending;
    }

    [Fact]
    public async Task A_transaction_that_cannot_be_forwarded_is_aborted()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        using var proxied = new TestConnection(GetFollower(group, await group.LeaderAsync()).Endpoint.Port);

        Assert.StartsWith(
            "EXECABORT Transaction discarded because of: 'select'",
            proxied.ExecuteAll([.. new[] { "MULTI", "SELECT 1", "SET a 1", "EXEC" }.Select(CommandRunner.Words)])[^1].AsString(),
            StringComparison.Ordinal);
        Assert.StartsWith(
            "EXECABORT",
            proxied.ExecuteAll([.. new[] { "MULTI", "SET a", "SET a 1", "EXEC" }.Select(CommandRunner.Words)])[^1].AsString(),
            StringComparison.Ordinal);
        Assert.Equal("[OK, QUEUED, [PONG]]", Execute(proxied, "MULTI", "PING", "EXEC"));
        Assert.True(proxied.Execute("GET a").IsNull);
    }

    [Fact]
    public async Task A_forwarded_BLPOP_blocks_on_the_leader_and_is_unblocked_by_a_leader_change()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        using var waiting = new TestConnection(GetFollower(group, leader).Endpoint.Port);

        waiting.Send(CommandRunner.Words("BLPOP l 0"));
        await Eventually.Is(async () => (await RaftGroupServers.SendAsync(leader, "INFO", "clients")).AsString()
            .Contains("blocked_clients:1", StringComparison.Ordinal));
        await Eventually.Is(async () => (await RaftGroupServers.SendAsync(leader, "RPUSH", "l", "a")).AsInt64() == 1);
        Assert.Equal("[l, a]", $"{waiting.Receive()}");

        waiting.Send(CommandRunner.Words("BLPOP l 0"));
        await Eventually.Is(async () => (await RaftGroupServers.SendAsync(leader, "INFO", "clients")).AsString()
            .Contains("blocked_clients:1", StringComparison.Ordinal));
        await RaftGroupServers.SendAsync(leader, "RAFT.TRANSFER_LEADER");

        Assert.StartsWith("UNBLOCKED", waiting.Receive().AsString(), StringComparison.Ordinal);
        await Eventually.Is(() => waiting.Execute("LLEN l").ToString() == "0");
    }

    [Fact]
    public async Task The_proxy_response_timeout_does_not_apply_to_blocking_commands()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes", "--raft.election-timeout", "4000");
        var leader = await group.LeaderAsync();
        using var waiting = new TestConnection(GetFollower(group, leader).Endpoint.Port);
        using var client = new TestConnection(GetFollower(group, leader).Endpoint.Port);
        Assert.Equal("[0, 0]", $"[{waiting.Execute("DEL l")}, {client.Execute("DEL l")}]");
        waiting.Send(CommandRunner.Words("BLPOP l 0"));
        await Eventually.Is(async () => (await RaftGroupServers.SendAsync(leader, "INFO", "clients")).AsString()
            .Contains("blocked_clients:1", StringComparison.Ordinal));

        // Use the short timeout only while the leader is paused. At any other time, a busy machine could exceed it.
        leader.Pause();
        Assert.Equal("OK", client.Execute("CONFIG SET raft.proxy-response-timeout 300").AsString());
        Assert.StartsWith("TIMEOUT no reply from leader", client.Execute("SET a 1").AsString(), StringComparison.Ordinal);
        Assert.Equal("OK", client.Execute("CONFIG SET raft.proxy-response-timeout 60000").AsString());
        leader.Resume();

        await Eventually.Is(() => client.Execute("RPUSH l a").ToString() == "1");
        Assert.Equal("[l, a]", $"{waiting.Receive()}");
    }

    /// <summary>
    /// Verifies that requests forwarded to an unresponsive leader fail with TIMEOUT, because the leader may or may not have executed them.
    /// </summary>
    [Fact]
    [Trait("Duration", "Long")]
    public async Task Requests_forwarded_to_a_hung_leader_fail_once_a_new_leader_is_elected()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        var follower = GetFollower(group, leader);
        using var proxied = new TestConnection(follower.Endpoint.Port);
        Assert.Equal("OK", proxied.Execute("SET a 1").AsString());
        leader.Pause();

        var replies = proxied.ExecuteAll([.. new[] { "SET a 2", "INCR b", "PING" }.Select(CommandRunner.Words)]);

        Assert.StartsWith("TIMEOUT no reply from leader", replies[0].AsString(), StringComparison.Ordinal);
        Assert.StartsWith("TIMEOUT no reply from leader", replies[1].AsString(), StringComparison.Ordinal);
        Assert.Equal("PONG", replies[2].AsString());
        await Eventually.Is(() => proxied.Execute("SET a 3").AsString() == "OK");
        Assert.Equal("2", await RaftGroupServers.InfoAsync(follower, "raft_proxy_failed_responses"));
        leader.Resume();
    }

    [Fact]
    public async Task Requests_sent_during_an_election_wait_for_the_new_leader()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        using var proxied = new TestConnection(GetFollower(group, leader).Endpoint.Port);
        Assert.Equal("OK", proxied.Execute("SET a 1").AsString());

        await leader.KillAsync();

        Assert.Equal("[PONG, OK, 2]", Execute(proxied, "PING", "SET a 2", "GET a"));
    }

    [Fact]
    public async Task Large_values_and_long_pipelines_are_forwarded()
    {
        await using var group = await InProcess.FormGroupAsync(3, [.. Forwarding, "--raft.election-timeout", "4000"]);
        using var proxied = new TestConnection(GetFollower(group, await group.LeaderAsync()).Endpoint.Port);
        var value = new byte[2_000_000];
        new Random(1).NextBytes(value);

        Assert.Equal("OK", proxied.Execute(["SET"u8.ToArray(), "long"u8.ToArray(), value]).AsString());
        Assert.Equal(value, proxied.Execute("GET long").AsBytes());
        var replies = proxied.ExecuteAll([.. Enumerable.Repeat(CommandRunner.Words("INCR counter"), 20_000)]);
        Assert.Equal(Enumerable.Range(1, 20_000).Select(number => (long)number), replies.Select(reply => reply.AsInt64()));
    }

    [Fact]
    public async Task RAFT_PROXY_switches_between_redirection_and_forwarding()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var follower = GetFollower(group, leader);
        using var client = new TestConnection(follower.Endpoint.Port);

        Assert.Equal("OK", client.Execute("RAFT.READS LINEARIZABLE").AsString());
        Assert.Equal($"MOVED 0 {leader.Endpoint}", client.Execute("DBSIZE").AsString());
        Assert.Equal("OK", client.Execute("CONFIG SET raft.follower-proxy yes").AsString());
        Assert.Equal("0", $"{client.Execute("DBSIZE")}");
        Assert.Equal("OK", client.Execute("RAFT.PROXY NO").AsString());
        Assert.Equal($"MOVED 0 {leader.Endpoint}", client.Execute("DBSIZE").AsString());
        Assert.Equal("OK", client.Execute("RAFT.PROXY YES").AsString());
        Assert.Equal("2", $"{client.ExecuteAll([.. new[] { "SET a 1", "WAIT 2 0" }.Select(CommandRunner.Words)])[1]}");
        Assert.Equal("3", await RaftGroupServers.InfoAsync(follower, "raft_proxy_reqs"));
    }

    [Fact]
    public async Task PUBLISH_on_a_follower_reaches_all_subscribers_even_without_follower_proxy()
    {
        await using var group = await InProcess.FormGroupAsync();
        var subscribers = group.Servers.Select(server => new TestConnection(server.Endpoint.Port)).ToArray();
        using var publisher = new TestConnection(GetFollower(group, await group.LeaderAsync()).Endpoint.Port);
        Assert.All(subscribers, subscriber => Assert.Equal("[subscribe, news, 1]", $"{subscriber.Execute("SUBSCRIBE news")}"));

        // The count includes the subscribers on the leader and on the node that received the PUBLISH.
        Assert.Equal(2, publisher.Execute("PUBLISH news today").AsInt64());

        Assert.All(subscribers, subscriber => Assert.Equal("[message, news, today]", $"{subscriber.Receive()}"));
        Assert.Equal("OK", publisher.Execute("RAFT.PROXY NO").AsString());
        Assert.StartsWith("MOVED", publisher.Execute("PUBLISH news tomorrow").AsString(), StringComparison.Ordinal);
        Array.ForEach(subscribers, subscriber => subscriber.Dispose());
    }

    [Fact]
    public async Task PFCOUNT_does_not_count_subscribers_of_a_channel_with_the_same_name()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var follower = GetFollower(group, await group.LeaderAsync());
        using var subscriber = new TestConnection(follower.Endpoint.Port);
        using var client = new TestConnection(follower.Endpoint.Port);
        subscriber.Execute("SUBSCRIBE h");

        Assert.Equal(1, client.Execute("PFADD h a b c").AsInt64());
        Assert.Equal(3, client.Execute("PFCOUNT h").AsInt64());
    }

    [Fact]
    public async Task PUBLISH_is_redirected_if_the_follower_cannot_reach_the_leader()
    {
        var mapped = $"127.0.0.1:{FreePorts.Next()}";
        await using var group = await InProcess.FormGroupAsync(3, "--raft.client-addr", mapped);
        using var publisher = new TestConnection(GetFollower(group, await group.LeaderAsync()).Endpoint.Port);

        Assert.Equal($"[MOVED 0 {mapped}, MOVED 0 {mapped}, PONG]", Execute(publisher, "PUBLISH news today", "PUBLISH news today", "PING"));
        Assert.Equal($"MOVED 15495 {mapped}", publisher.Execute("SPUBLISH a today").AsString());
    }

    [Fact]
    public async Task PUBLISH_is_redirected_while_the_leader_is_at_maxclients()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        using var atLeader = new TestConnection(leader.Endpoint.Port);
        using var publisher = new TestConnection(GetFollower(group, leader).Endpoint.Port);

        Assert.Equal("OK", atLeader.Execute("CONFIG SET maxclients 1").AsString());
        Assert.Equal($"MOVED 0 {leader.Endpoint}", publisher.Execute("PUBLISH news today").AsString());
        Assert.Equal("OK", atLeader.Execute("CONFIG SET maxclients 100").AsString());
        Assert.Equal("0", $"{publisher.Execute("PUBLISH news today")}");
    }

    private static RaftNodeProcess GetFollower(RaftGroupServers group, RaftNodeProcess leader) =>
        group.Servers.First(server => server != leader);

    private static string Execute(TestConnection client, params string[] lines) =>
        $"[{string.Join(", ", client.ExecuteAll([.. lines.Select(CommandRunner.Words)]))}]";
}

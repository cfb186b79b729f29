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
    public async Task A_client_of_a_follower_gets_what_the_leader_answers_byte_for_byte(int protocol)
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        using var direct = new ByteConnection(leader.Endpoint.Port);
        using var proxied = new ByteConnection(FollowerOf(group, leader).Endpoint.Port);
        foreach (var client in new[] { direct, proxied })
        {
            client.Ask($"HELLO {protocol}");
        }

        direct.Ask("RPUSH l a b c", "HSET h f 1", "ZADD z 1.5 a inf b", "SET s \"\\r\\n\"");
        string[] requests =
        [
            "LRANGE l 0 -1", "HGETALL h", "ZRANGE z 0 -1 WITHSCORES", "ZSCORE z a", "GET s", "GET missing", "LPOP missing 2", "INCR l", "OBJECT ENCODING l",
            "SMISMEMBER missing a b", "DBSIZE", "GET", "NOSUCH command", "PING", "EVALSHA",
        ];

        var expected = direct.Ask(requests);

        Assert.Equal(expected, proxied.Ask(requests));
        Assert.Equal(expected, string.Concat(requests.Select(request => proxied.Ask(request))));
        Assert.Equal(direct.Ask("MULTI", "INCR n", "LRANGE l 0 -1", "ECHO hi", "GET h", "EXEC").Replace(":1\r\n", ":2\r\n", StringComparison.Ordinal), proxied.Ask("MULTI", "INCR n", "LRANGE l 0 -1", "ECHO hi", "GET h", "EXEC"));
    }

    [Fact]
    public async Task The_leader_is_told_the_password_that_all_members_have()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        using var proxied = new TestConnection(FollowerOf(group, leader).Endpoint.Port);
        using var atLeader = new TestConnection(leader.Endpoint.Port);

        Assert.Equal("OK", atLeader.Ask("CONFIG SET requirepass secret").AsString());
        Assert.StartsWith("NOTLEADER Failed to proxy command: cannot reach the leader at ", proxied.Ask("SET a 1").AsString(), StringComparison.Ordinal);
        Assert.Equal("OK", proxied.Ask("CONFIG SET requirepass secret").AsString());
        Assert.Equal("OK", proxied.Ask("SET a 1").AsString());
    }

    /// <summary>
    /// Verifies that reads go to the leader after WATCH. Without WATCH, the client may read stale data from the isolated follower.
    /// </summary>
    [Fact]
    public async Task What_a_client_watches_it_reads_at_the_leader_though_it_takes_older_data_elsewhere()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes", "--raft.election-timeout", "3000");
        var leader = await group.LeaderAsync();
        var follower = FollowerOf(group, leader);
        using var proxied = new TestConnection(follower.Endpoint.Port);
        Assert.Equal("OK", proxied.Ask("SET a old").AsString());
        await Eventually.Is(async () => (await RaftGroupServers.AskAsync(follower, "GET", "a")).AsString() == "old");
        Assert.Equal("OK", proxied.Ask("RAFT.READS STALE 60000").AsString());
        await RaftGroupServers.AskAsync(follower, "RAFT.DEBUG", "CUTOFF", (await RaftGroupServers.InfoAsync(leader, "raft_node_id"))!);
        Assert.Equal("OK", (await RaftGroupServers.AskAsync(leader, "SET", "a", "new")).AsString());

        Assert.Equal("old", proxied.Ask("GET a").AsString());
        Assert.Equal("OK", proxied.Ask("WATCH a").AsString());
        Assert.Equal("new", proxied.Ask("GET a").AsString());
        await RaftGroupServers.AskAsync(follower, "RAFT.DEBUG", "CUTOFF");
    }

    [Fact]
    public async Task Databases_and_protocols_follow_the_client()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        using var direct = new TestConnection(leader.Endpoint.Port);
        using var proxied = new ByteConnection(FollowerOf(group, leader).Endpoint.Port);

        Assert.Equal("+OK\r\n+OK\r\n$3\r\none\r\n+OK\r\n$-1\r\n+OK\r\n", proxied.Ask("SELECT 1", "SET a one", "GET a", "SELECT 2", "GET a", "SET a two"));
        Assert.EndsWith("_\r\n", proxied.Ask("HELLO 3", "GET missing"), StringComparison.Ordinal);
        Assert.Equal("+RESET\r\n$-1\r\n+OK\r\n$3\r\none\r\n", proxied.Ask("RESET", "GET a", "SELECT 1", "GET a"));
        direct.Ask("SELECT 2");
        Assert.Equal("two", direct.Ask("GET a").AsString());
        Assert.Equal("+OK\r\n+OK\r\n", proxied.Ask(["CLIENT REPLY SKIP", "SET a quiet", "SET a loud", "SELECT 1"], replies: 2));
        Assert.Equal("+OK\r\n+OK\r\n$3\r\ntwo\r\n", proxied.Ask(["CLIENT REPLY OFF", "SET b quiet", "CLIENT REPLY ON", "SELECT 2", "GET a"], replies: 3));
    }

    [Fact]
    public async Task What_is_watched_is_watched_by_the_leader()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        using var direct = new TestConnection(leader.Endpoint.Port);
        using var proxied = new TestConnection(FollowerOf(group, leader).Endpoint.Port);

        Assert.Equal("[OK, OK, QUEUED, [OK]]", Ask(proxied, "WATCH a", "MULTI", "SET a 1", "EXEC"));
        Assert.Equal("[OK, 1]", Ask(proxied, "WATCH a", "GET a"));
        direct.Ask("SET a 2");
        Assert.Equal("[OK, QUEUED, (nil)]", Ask(proxied, "MULTI", "SET a 3", "EXEC"));
        Assert.Equal("[OK, 2]", Ask(proxied, "WATCH a", "GET a"));
        direct.Ask("SET a 4");
        Assert.Equal("[OK, OK, QUEUED, [OK]]", Ask(proxied, "UNWATCH", "MULTI", "SET a 5", "EXEC"));
        Assert.Equal("[OK, OK, OK]", Ask(proxied, "WATCH a", "MULTI", "DISCARD"));
        direct.Ask("SET a 6");
        Assert.Equal("[OK, QUEUED, [6]]", Ask(proxied, "MULTI", "GET a", "EXEC"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("SHUTDOWN")]
    public async Task A_leader_that_is_ended_fails_no_request_that_is_forwarded(string? command)
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        var port = FollowerOf(group, leader).Endpoint.Port;
        using var ended = new CancellationTokenSource();
        var clients = Enumerable.Range(0, 6).Select(number => Task.Run(() =>
        {
            using var proxied = new TestConnection(port);
            var answers = new List<string>();
            while (!ended.IsCancellationRequested)
            {
                answers.Add(proxied.Ask($"INCR n{number}").ToString());
            }

            return answers;
        })).ToArray();
        await Eventually.Is(async () => (await RaftGroupServers.AskAsync(leader, "EXISTS", "n0", "n1", "n2", "n3", "n4", "n5")).AsInt64() == 6);

        if (command is not null)
        {
            using var operatorsClient = new TestConnection(leader.Endpoint.Port);
            operatorsClient.Send(CommandRunner.Words(command));
            await Eventually.Is(() => !leader.IsRunning);
        }

        await leader.StopAsync();
        await ended.CancelAsync();

        foreach (var answers in await Task.WhenAll(clients))
        {
            Assert.Equal(Enumerable.Range(1, answers.Count).Select(number => $"{number}"), answers);
        }
    }

    /// <summary>
    /// Verifies that the follower uses the leader's new port. Otherwise, the follower would wait 40 seconds for a new leader.
    /// </summary>
    [Fact]
    public async Task A_leader_that_listens_on_another_port_is_asked_there()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes", "--raft.election-timeout", "10000");
        var leader = await group.LeaderAsync();
        using var atLeader = new TestConnection(leader.Endpoint.Port);
        using var proxied = new TestConnection(FollowerOf(group, leader).Endpoint.Port);
        Assert.Equal("OK", atLeader.Ask($"CONFIG SET port {FreePorts.Next()}").AsString());

        Assert.Equal("OK", proxied.Ask("SET a 1").AsString());
        Assert.Equal("OK", atLeader.Ask($"CONFIG SET port {leader.Endpoint.Port}").AsString());
    }

    [Fact]
    public async Task Transactions_that_read_wait_for_a_leader_and_nobody_waits_for_them()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var alone = FollowerOf(group, await group.LeaderAsync());
        using var other = new TestConnection(alone.Endpoint.Port);
        await Task.WhenAll(group.Servers.Where(server => server != alone).Select(server => server.KillAsync()));
        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(alone, "raft_leader_id") == "-1");

        var readers = Enumerable.Range(0, 5).Select(_ => new TestConnection(alone.Endpoint.Port)).ToArray();
        foreach (var reader in readers)
        {
            Assert.Equal("[OK, QUEUED]", Ask(reader, "MULTI", "GET a"));
            reader.Send(CommandRunner.Words("EXEC"));
            Assert.Equal("PONG", other.Ask("PING").AsString());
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
    public async Task A_watch_ends_with_the_leader_that_it_was_at()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        var follower = FollowerOf(group, leader);
        using var atFollower = new TestConnection(follower.Endpoint.Port);
        using var atLeader = new TestConnection(leader.Endpoint.Port);
        Assert.Equal("OK", atFollower.Ask("WATCH a").AsString());
        Assert.Equal("OK", atLeader.Ask("WATCH a").AsString());

        Assert.Equal("OK", $"{await RaftGroupServers.AskAsync(leader, "RAFT.TRANSFER_LEADER", (await RaftGroupServers.InfoAsync(follower, "raft_node_id"))!)}");
        Assert.Equal(follower, await group.LeaderAsync(except: leader));
        await Eventually.Is(async () => (await RaftGroupServers.AskAsync(leader, "GET", "a")).IsNull);

        Assert.Equal("[OK, QUEUED, (nil)]", Ask(atFollower, "MULTI", "SET a 1", "EXEC"));
        Assert.Equal("[OK, QUEUED, (nil)]", Ask(atLeader, "MULTI", "SET a 1", "EXEC"));
        Assert.Equal("[OK, QUEUED, [OK]]", Ask(atFollower, "MULTI", "SET a 1", "EXEC"));
        Assert.Equal("[OK, QUEUED, [OK]]", Ask(atLeader, "MULTI", "SET a 1", "EXEC"));
    }

    [Fact]
    public async Task A_client_that_sends_faster_than_the_leader_takes_it_waits_and_is_served()
    {
        const int Requests = 64;
        await using var group = await InProcess.FormGroupAsync(3, [.. Forwarding, "--client-query-buffer-limit", "8mb"]);
        var leader = await group.LeaderAsync();
        using var direct = new TestConnection(leader.Endpoint.Port);
        using var proxied = new TestConnection(FollowerOf(group, leader).Endpoint.Port);
        Assert.Equal("OK", direct.Ask("CLIENT PAUSE 1000 WRITE").AsString());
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
    public async Task A_transaction_that_only_this_connection_could_execute_is_refused_as_a_whole()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        using var proxied = new TestConnection(FollowerOf(group, await group.LeaderAsync()).Endpoint.Port);

        Assert.StartsWith("EXECABORT Transaction discarded because of: 'select'", proxied.AskAll([.. new[] { "MULTI", "SELECT 1", "SET a 1", "EXEC" }.Select(CommandRunner.Words)])[^1].AsString(), StringComparison.Ordinal);
        Assert.StartsWith("EXECABORT", proxied.AskAll([.. new[] { "MULTI", "SET a", "SET a 1", "EXEC" }.Select(CommandRunner.Words)])[^1].AsString(), StringComparison.Ordinal);
        Assert.Equal("[OK, QUEUED, [PONG]]", Ask(proxied, "MULTI", "PING", "EXEC"));
        Assert.True(proxied.Ask("GET a").IsNull);
    }

    [Fact]
    public async Task Who_waits_for_a_list_waits_at_the_leader_and_is_told_when_that_leads_no_more()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        using var waiting = new TestConnection(FollowerOf(group, leader).Endpoint.Port);

        waiting.Send(CommandRunner.Words("BLPOP l 0"));
        await Eventually.Is(async () => (await RaftGroupServers.AskAsync(leader, "INFO", "clients")).AsString().Contains("blocked_clients:1", StringComparison.Ordinal));
        await Eventually.Is(async () => (await RaftGroupServers.AskAsync(leader, "RPUSH", "l", "a")).AsInt64() == 1);
        Assert.Equal("[l, a]", $"{waiting.Receive()}");

        waiting.Send(CommandRunner.Words("BLPOP l 0"));
        await Eventually.Is(async () => (await RaftGroupServers.AskAsync(leader, "INFO", "clients")).AsString().Contains("blocked_clients:1", StringComparison.Ordinal));
        await RaftGroupServers.AskAsync(leader, "RAFT.TRANSFER_LEADER");

        Assert.StartsWith("UNBLOCKED", waiting.Receive().AsString(), StringComparison.Ordinal);
        await Eventually.Is(() => waiting.Ask("LLEN l").ToString() == "0");
    }

    [Fact]
    public async Task A_leader_has_so_long_to_answer_and_as_long_as_it_takes_where_it_is_to_wait()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes", "--raft.election-timeout", "4000");
        var leader = await group.LeaderAsync();
        using var waiting = new TestConnection(FollowerOf(group, leader).Endpoint.Port);
        using var asking = new TestConnection(FollowerOf(group, leader).Endpoint.Port);
        Assert.Equal("[0, 0]", $"[{waiting.Ask("DEL l")}, {asking.Ask("DEL l")}]");
        waiting.Send(CommandRunner.Words("BLPOP l 0"));
        await Eventually.Is(async () => (await RaftGroupServers.AskAsync(leader, "INFO", "clients")).AsString().Contains("blocked_clients:1", StringComparison.Ordinal));

        // Use the short timeout only while the leader is paused. At any other time, a busy machine could exceed it.
        leader.Pause();
        Assert.Equal("OK", asking.Ask("CONFIG SET raft.proxy-response-timeout 300").AsString());
        Assert.StartsWith("TIMEOUT no reply from leader", asking.Ask("SET a 1").AsString(), StringComparison.Ordinal);
        Assert.Equal("OK", asking.Ask("CONFIG SET raft.proxy-response-timeout 60000").AsString());
        leader.Resume();

        await Eventually.Is(() => asking.Ask("RPUSH l a").ToString() == "1");
        Assert.Equal("[l, a]", $"{waiting.Receive()}");
    }

    /// <summary>
    /// Verifies that requests forwarded to an unresponsive leader fail with TIMEOUT, because the leader may or may not have executed them.
    /// </summary>
    [Fact]
    public async Task What_a_leader_was_asked_that_hangs_is_answered_once_there_is_another()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        var follower = FollowerOf(group, leader);
        using var proxied = new TestConnection(follower.Endpoint.Port);
        Assert.Equal("OK", proxied.Ask("SET a 1").AsString());
        leader.Pause();

        var replies = proxied.AskAll([.. new[] { "SET a 2", "INCR b", "PING" }.Select(CommandRunner.Words)]);

        Assert.StartsWith("TIMEOUT no reply from leader", replies[0].AsString(), StringComparison.Ordinal);
        Assert.StartsWith("TIMEOUT no reply from leader", replies[1].AsString(), StringComparison.Ordinal);
        Assert.Equal("PONG", replies[2].AsString());
        await Eventually.Is(() => proxied.Ask("SET a 3").AsString() == "OK");
        Assert.Equal("2", await RaftGroupServers.InfoAsync(follower, "raft_proxy_failed_responses"));
        leader.Resume();
    }

    [Fact]
    public async Task What_is_asked_while_there_is_no_leader_waits_for_the_next_one()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var leader = await group.LeaderAsync();
        using var proxied = new TestConnection(FollowerOf(group, leader).Endpoint.Port);
        Assert.Equal("OK", proxied.Ask("SET a 1").AsString());

        await leader.KillAsync();

        Assert.Equal("[PONG, OK, 2]", Ask(proxied, "PING", "SET a 2", "GET a"));
    }

    [Fact]
    public async Task Long_values_and_long_pipelines_pass()
    {
        await using var group = await InProcess.FormGroupAsync(3, [.. Forwarding, "--raft.election-timeout", "4000"]);
        using var proxied = new TestConnection(FollowerOf(group, await group.LeaderAsync()).Endpoint.Port);
        var value = new byte[2_000_000];
        new Random(1).NextBytes(value);

        Assert.Equal("OK", proxied.Ask(["SET"u8.ToArray(), "long"u8.ToArray(), value]).AsString());
        Assert.Equal(value, proxied.Ask("GET long").AsBytes());
        var replies = proxied.AskAll([.. Enumerable.Repeat(CommandRunner.Words("INCR counter"), 20_000)]);
        Assert.Equal(Enumerable.Range(1, 20_000).Select(number => (long)number), replies.Select(reply => reply.AsInt64()));
    }

    [Fact]
    public async Task Who_wants_to_know_the_leader_is_told()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        var follower = FollowerOf(group, leader);
        using var client = new TestConnection(follower.Endpoint.Port);

        Assert.Equal("OK", client.Ask("RAFT.READS LINEARIZABLE").AsString());
        Assert.Equal($"MOVED 0 {leader.Endpoint}", client.Ask("DBSIZE").AsString());
        Assert.Equal("OK", client.Ask("CONFIG SET raft.follower-proxy yes").AsString());
        Assert.Equal("0", $"{client.Ask("DBSIZE")}");
        Assert.Equal("OK", client.Ask("RAFT.PROXY NO").AsString());
        Assert.Equal($"MOVED 0 {leader.Endpoint}", client.Ask("DBSIZE").AsString());
        Assert.Equal("OK", client.Ask("RAFT.PROXY YES").AsString());
        Assert.Equal("2", $"{client.AskAll([.. new[] { "SET a 1", "WAIT 2 0" }.Select(CommandRunner.Words)])[1]}");
        Assert.Equal("3", await RaftGroupServers.InfoAsync(follower, "raft_proxy_reqs"));
    }

    [Fact]
    public async Task What_is_published_at_a_follower_reaches_the_subscribers_of_all_members_whether_it_forwards_commands_or_not()
    {
        await using var group = await InProcess.FormGroupAsync();
        var subscribers = group.Servers.Select(server => new TestConnection(server.Endpoint.Port)).ToArray();
        using var publisher = new TestConnection(FollowerOf(group, await group.LeaderAsync()).Endpoint.Port);
        Assert.All(subscribers, subscriber => Assert.Equal("[subscribe, news, 1]", $"{subscriber.Ask("SUBSCRIBE news")}"));

        // The count includes the subscribers on the leader and on the node that received the PUBLISH.
        Assert.Equal(2, publisher.Ask("PUBLISH news today").AsInt64());

        Assert.All(subscribers, subscriber => Assert.Equal("[message, news, today]", $"{subscriber.Receive()}"));
        Assert.Equal("OK", publisher.Ask("RAFT.PROXY NO").AsString());
        Assert.StartsWith("MOVED", publisher.Ask("PUBLISH news tomorrow").AsString(), StringComparison.Ordinal);
        Array.ForEach(subscribers, subscriber => subscriber.Dispose());
    }

    [Fact]
    public async Task Subscribers_are_no_elements_of_a_HyperLogLog_that_is_called_as_their_channel()
    {
        await using var group = await InProcess.FormGroupAsync(3, Forwarding);
        var follower = FollowerOf(group, await group.LeaderAsync());
        using var subscriber = new TestConnection(follower.Endpoint.Port);
        using var client = new TestConnection(follower.Endpoint.Port);
        subscriber.Ask("SUBSCRIBE h");

        Assert.Equal(1, client.Ask("PFADD h a b c").AsInt64());
        Assert.Equal(3, client.Ask("PFCOUNT h").AsInt64());
    }

    [Fact]
    public async Task Who_publishes_at_a_follower_that_cannot_reach_the_leader_is_sent_there()
    {
        var mapped = $"127.0.0.1:{FreePorts.Next()}";
        await using var group = await InProcess.FormGroupAsync(3, "--raft.client-addr", mapped);
        using var publisher = new TestConnection(FollowerOf(group, await group.LeaderAsync()).Endpoint.Port);

        Assert.Equal($"[MOVED 0 {mapped}, MOVED 0 {mapped}, PONG]", Ask(publisher, "PUBLISH news today", "PUBLISH news today", "PING"));
        Assert.Equal($"MOVED 15495 {mapped}", publisher.Ask("SPUBLISH a today").AsString());
    }

    [Fact]
    public async Task Who_publishes_at_a_follower_is_sent_to_a_leader_that_takes_no_more_connections_until_it_does()
    {
        await using var group = await InProcess.FormGroupAsync();
        var leader = await group.LeaderAsync();
        using var atLeader = new TestConnection(leader.Endpoint.Port);
        using var publisher = new TestConnection(FollowerOf(group, leader).Endpoint.Port);

        Assert.Equal("OK", atLeader.Ask("CONFIG SET maxclients 1").AsString());
        Assert.Equal($"MOVED 0 {leader.Endpoint}", publisher.Ask("PUBLISH news today").AsString());
        Assert.Equal("OK", atLeader.Ask("CONFIG SET maxclients 100").AsString());
        Assert.Equal("0", $"{publisher.Ask("PUBLISH news today")}");
    }

    private static RaftNodeProcess FollowerOf(RaftGroupServers group, RaftNodeProcess leader) => group.Servers.First(server => server != leader);

    private static string Ask(TestConnection client, params string[] lines) => $"[{string.Join(", ", client.AskAll([.. lines.Select(CommandRunner.Words)]))}]";
}

using System.Globalization;
using System.Net.Sockets;
using System.Text;
using RedisLib;
using RedisLib.Connections;
using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests that large requests are replicated in chunks while the Raft group continues to serve other requests.</summary>
[Trait("Duration", "Long")]
public sealed class LongRequestTests
{
    private const int LongBytes = 24 << 20;

    /// <summary>Settings with a long election timeout, so that a busy machine doesn't cause a leader change.</summary>
    private static readonly string[] LongElectionTimeout = ["--raft.election-timeout", "3000"];

    [Fact]
    public async Task A_large_value_causes_no_election_and_does_not_block_other_clients()
    {
        await using var group = await InProcess.FormGroupAsync(3, LongElectionTimeout);
        var leader = await group.LeaderAsync();
        var term = await RaftGroupServers.InfoAsync(leader, "raft_current_term");
        await using var connection = new NodeConnection(OptionsFor(leader));
        var written = connection.SendAsync(RedisCommand.Create("SET", "long", new byte[LongBytes])).AsTask();

        var others = 0;
        for (; !written.IsCompleted; others++)
        {
            Assert.Equal("OK", await SendForTextAsync(leader, "SET", "other", $"{others}"));
            Assert.Equal($"{others}", await SendForTextAsync(leader, "GET", "other"));
        }

        Assert.Equal("OK", (await written).AsString());
        Assert.InRange(others, 2, int.MaxValue);
        Assert.Equal($"{LongBytes}", await SendForTextAsync(leader, "STRLEN", "long"));
        Assert.Equal(term, await RaftGroupServers.InfoAsync(leader, "raft_current_term"));
        await WaitForSameDataAsync(group, leader);
    }

    [Fact]
    public async Task Large_requests_produce_the_same_data_on_all_nodes_and_after_a_restart()
    {
        await using var group = await InProcess.FormGroupAsync(3, LongElectionTimeout);
        var leader = await group.LeaderAsync();
        var text = new string('x', 3 << 20);
        await using (var connection = new NodeConnection(OptionsFor(leader)))
        {
            string[][] requests =
            [
                ["SETEX", "ends", "1000", text],
                ["SET", "ends-too", text, "PX", "1000000", "GET"],
                ["RAFT.ONCE", "7", "1", "0", "APPEND", "once", text],
                ["RPUSH", "many", .. Enumerable.Range(0, 200_000).Select(number => number.ToString(CultureInfo.InvariantCulture))],
                ["MSET", "a", text, "b", text],
                ["SET", "ends", text, "NX"],
                ["GET", text],
                ["SETRANGE", "ends", "not a number", text],
                ["MULTI"],
                ["SET", "first", text],
                ["INCR", "between"],
                ["PSETEX", "second", "1000000", text],
                ["EXEC"],
                ["PUBLISH", "channel", text],
            ];
            foreach (var request in requests)
            {
                await connection.SendAsync(RedisCommand.Create(request[0], [.. request.Skip(1).Select(word => (RedisArgument)word)]));
            }
        }

        Assert.Equal("9", await SendForTextAsync(leader, "DBSIZE"));
        Assert.Equal("200000", await SendForTextAsync(leader, "LLEN", "many"));
        Assert.Equal($"{text.Length}", await SendForTextAsync(leader, "STRLEN", "second"));
        await WaitForSameDataAsync(group, leader);

        var follower = group.Servers.First(server => server != leader);
        await group.RestartAsync(follower);
        await WaitForSameDataAsync(group, leader);
        Assert.Equal("OK", await SendForTextAsync(follower, "RAFT.SNAPSHOT"));
        await group.RestartAsync(follower);
        await WaitForSameDataAsync(group, leader);
    }

    [Fact]
    public async Task A_follower_forwards_large_requests()
    {
        await using var group = await InProcess.FormGroupAsync(3, [.. LongElectionTimeout, "--raft.follower-proxy", "yes"]);
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);
        await using var connection = new NodeConnection(OptionsFor(follower));

        Assert.Equal("OK", (await connection.SendAsync(RedisCommand.Create("SET", "long", new byte[LongBytes]))).AsString());
        Assert.Equal(LongBytes, (await connection.SendAsync(RedisCommand.Create("GET", "long"))).AsBytes().Length);
        await WaitForSameDataAsync(group, leader);
    }

    [Fact]
    public async Task A_request_already_replicated_in_chunks_is_executed_even_if_maxmemory_is_lowered()
    {
        await using var group = await InProcess.FormGroupAsync(3, LongElectionTimeout);
        var leader = await group.LeaderAsync();
        const string Name = "a-key-that-is-longer-than-the-name-of-what-was-sent";
        Assert.Equal("OK", await SendForTextAsync(leader, "SET", Name, "value"));
        var before = await LastIndexAsync(leader);
        using var client = new TcpClient("127.0.0.1", leader.Endpoint.Port) { NoDelay = true, ReceiveTimeout = 60_000 };
        var stream = client.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"MULTI\r\n*3\r\n$3\r\nSET\r\n$4\r\nlong\r\n${LongBytes}\r\n"));
        await stream.WriteAsync(new byte[LongBytes]);
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"\r\nEXEC\r\nDEL {Name}\r\n"));
        await Eventually.Is(async () => await LastIndexAsync(leader) > before + 5);

        await SendForTextAsync(leader, "CONFIG", "SET", "maxmemory", "1");

        using var reader = new StreamReader(stream);
        var replies = new List<string?>();
        while (replies.LastOrDefault() != ":1")
        {
            replies.Add(await reader.ReadLineAsync());
        }

        await WaitForSameDataAsync(group, leader);
        Assert.Equal(["+OK", "+QUEUED", "*1", "+OK", ":1"], replies);
    }

    [Fact]
    public async Task A_password_set_during_chunked_replication_applies_from_the_next_request()
    {
        await using var group = await InProcess.FormGroupAsync(2, LongElectionTimeout);
        var leader = await group.LeaderAsync();
        var before = await LastIndexAsync(leader);
        await using var administrator = new NodeConnection(OptionsFor(leader));
        await RequireAsync("secret");
        using var client = new TcpClient("127.0.0.1", leader.Endpoint.Port) { NoDelay = true };
        var stream = client.GetStream();
        using var reader = new StreamReader(stream);
        Assert.StartsWith("-NOAUTH", await SendAsync("PING"), StringComparison.Ordinal);
        await RequireAsync("");
        Assert.Equal("+OK", await SendAsync("MULTI"));
        Assert.Equal("+QUEUED", await SendAsync($"*3\r\n$3\r\nSET\r\n$4\r\nlong\r\n${LongBytes}\r\n{new string('x', LongBytes)}"));
        var executed = SendAsync("EXEC");
        await Eventually.Is(async () => await LastIndexAsync(leader) > before + 2);

        await RequireAsync("secret");

        Assert.Equal("*1", await executed);
        Assert.Equal("+OK", await reader.ReadLineAsync());
        Assert.StartsWith("-NOAUTH", await SendAsync("DEL long"), StringComparison.Ordinal);

        Task RequireAsync(string password) =>
            administrator.ExecuteAsync(RedisCommand.Create("CONFIG", "SET", "requirepass", password)).AsTask();

        async Task<string?> SendAsync(string request)
        {
            await stream.WriteAsync(Encoding.ASCII.GetBytes(request + "\r\n"));
            return await reader.ReadLineAsync();
        }
    }

    private static async Task<long> LastIndexAsync(RaftNodeProcess server) =>
        long.Parse((await RaftGroupServers.InfoAsync(server, "raft_current_index"))!, CultureInfo.InvariantCulture);

    /// <summary>Returns connection options with a long command timeout, because large requests are slow on a busy machine.</summary>
    private static NodeConnectionOptions OptionsFor(RaftNodeProcess server) =>
        new() { Endpoint = server.Endpoint, CommandTimeout = TimeSpan.FromMinutes(1) };

    private static Task WaitForSameDataAsync(RaftGroupServers group, RaftNodeProcess leader) => Eventually.Is(async () =>
    {
        var expected = await SendForTextAsync(leader, "DEBUG", "DIGEST");
        foreach (var server in group.Servers)
        {
            if (await SendForTextAsync(server, "DEBUG", "DIGEST") != expected)
            {
                return false;
            }
        }

        return true;
    });
}

using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests RAFT.CACHE against real servers. The wait times are covered by <c>CacheScripts</c> in the simulation tests.</summary>
public sealed class CacheLeaseTests
{
    [Fact]
    public async Task A_change_of_a_cached_key_is_committed_once_the_cache_has_acknowledged_or_closed()
    {
        await using var group = await FormWithEndlessLeasesAsync();
        var server = group.Servers[0];
        await using var writer = await TextClient.ConnectAsync(server.Endpoint);
        (string Change, string Keys, string Answer)[] cases =
        [
            ("SET a 1", "*1 $1 a", "ACK 1"),
            ("RENAME a c", "*1 $1 a", "CLOSE"),
            ("EVAL \"return redis.call('set', 'b', 1)\" 0", "*1 $1 b", "ACK 1"),
            ("HSETEX a FIELDS 2 f 1 g 2", "*1 $1 a", "ACK 1"),
            ("EVAL \"return #redis.call('hgetex', 'a', 'ex', 1000, 'fields', 1, 'f')\" 0", "*1 $1 a", "ACK 1"),
            ("EVAL \"return #redis.call('hgetdel', 'a', 'fields', 2, 'f', 'g')\" 0", "*1 $1 a", "ACK 1"),
            ("DELIFEQ b 1", "*1 $1 b", "ACK 1"),
            ("SWAPDB 0 1", "_", "CLOSE"),
            ("FLUSHALL", "_", "ACK 1"),
        ];
        foreach (var (change, keys, response) in cases)
        {
            await using var cache = await OpenAsync(server);
            Assert.Matches("^:[1-9]", await cache.ExecuteAsync("RAFT.CACHE LEASE 0"));
            var committed = await RaftGroupServers.InfoAsync(server, "raft_commit_index");

            var reply = writer.ExecuteAsync(change);
            await ExpectInvalidationAsync(cache, keys);
            await Eventually.Is(async () => await RaftGroupServers.InfoAsync(server, "raft_persisted_index") != committed);
            Assert.Equal(":0", await cache.ExecuteAsync("RAFT.CACHE LEASE 0"));
            Assert.Equal(committed, await RaftGroupServers.InfoAsync(server, "raft_commit_index"));
            Assert.False(reply.IsCompleted);

            Assert.Equal("+OK", await cache.ExecuteAsync($"RAFT.CACHE {response}"));
            Assert.DoesNotMatch("^-", await reply);
            await cache.ExecuteAsync("RAFT.CACHE CLOSE");
        }

        Assert.Equal($"{cases.Length}", await RaftGroupServers.InfoAsync(server, "raft_cache_waits"));
        Assert.Equal("0", await RaftGroupServers.InfoAsync(server, "raft_cache_timeouts"));
        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(server, "raft_caches") == "0");
    }

    [Fact]
    public async Task An_unresponsive_cache_delays_only_one_write()
    {
        await using var group = await InProcess.FormGroupAsync(1, "--raft.election-timeout", "600000");
        var server = group.Servers[0];

        // Retry, because on a busy machine the lease may expire before the first write.
        await Eventually.Is(async () =>
        {
            await using var cache = await OpenAsync(server);
            Assert.Equal(":200", await cache.ExecuteAsync("RAFT.CACHE LEASE 0"));
            Assert.Equal("OK", await RaftGroupServers.SendForTextAsync(server, "SET", "a", "1"));
            Assert.Equal("0", await RaftGroupServers.InfoAsync(server, "raft_cache_leases"));
            Assert.Equal("OK", await RaftGroupServers.SendForTextAsync(server, "SET", "b", "1"));
            return await RaftGroupServers.InfoAsync(server, "raft_cache_waits") != "0";
        });

        Assert.Equal("1", await RaftGroupServers.InfoAsync(server, "raft_cache_waits"));
        Assert.Equal("1", await RaftGroupServers.InfoAsync(server, "raft_cache_timeouts"));
    }

    [Fact]
    public async Task Invalid_RAFT_CACHE_usage_returns_an_actionable_error()
    {
        await using var group = await InProcess.StartNodesAsync(1);
        var server = group.Servers[0];
        await using var plain = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Contains("HELLO 3", await plain.ExecuteAsync("RAFT.CACHE OPEN"), StringComparison.Ordinal);
        await SwitchToResp3Async(plain);
        Assert.StartsWith("-NOTLEADER", await plain.ExecuteAsync("RAFT.CACHE OPEN"), StringComparison.Ordinal);
        await group.FormAsync();
        await using var cache = await OpenAsync(server);
        (TextClient Client, string Request, string Reply)[] steps =
        [
            (plain, "RAFT.CACHE LEASE 0", "send RAFT.CACHE OPEN first"),
            (cache, "RAFT.CACHE LEASE", "usage: RAFT.CACHE OPEN"),
            (cache, "RAFT.CACHE ACK 1", "number of invalidations"),
            (cache, "RAFT.CACHE ACK -1", "number of invalidations"),
            (cache, "RAFT.CACHE OPEN", "reconnect first"),
            (cache, "GET a", "a separate connection"),
            (cache, "EVAL \"return 1\" 0", "a separate connection"),
            (plain, "CONFIG SET raft.cache-lease 0", "+OK"),
            (plain, "RAFT.CACHE OPEN", "raft.cache-lease is 0"),
            (cache, "RAFT.CACHE LEASE 0", ":0"),
            (cache, "RESET", "+RESET"),
            (cache, "RAFT.CACHE LEASE 0", "has no cache"),
        ];
        foreach (var (client, request, reply) in steps)
        {
            Assert.Contains(reply, await client.ExecuteAsync(request), StringComparison.Ordinal);
        }
    }

    private static Task<RaftGroupServers> FormWithEndlessLeasesAsync() =>
        InProcess.FormGroupAsync(1, "--raft.election-timeout", "3600000", "--raft.cache-lease", "3600000");

    /// <summary>Opens a near cache that tracks the keys <c>a</c> and <c>b</c>, and returns its lease connection.</summary>
    private static async Task<TextClient> OpenAsync(RaftNodeProcess server)
    {
        var cache = await TextClient.ConnectAsync(server.Endpoint);
        await SwitchToResp3Async(cache);
        await using var data = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+OK", await data.ExecuteAsync($"CLIENT TRACKING ON REDIRECT {(await cache.ExecuteAsync("RAFT.CACHE OPEN"))![1..]}"));
        Assert.Equal("*2", await data.ExecuteAsync("MGET a b"));
        return cache;
    }

    private static async Task SwitchToResp3Async(TextClient client) =>
        Assert.Equal("+PONG", await client.ExecuteAsync("CLIENT REPLY SKIP\r\nHELLO 3\r\nPING"));

    private static async Task ExpectInvalidationAsync(TextClient cache, string keys)
    {
        foreach (var line in $">2 $10 invalidate {keys}".Split(' '))
        {
            Assert.Equal(line, await cache.ReadLineAsync());
        }
    }
}

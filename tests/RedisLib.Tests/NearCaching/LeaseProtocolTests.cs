using System.Collections.Concurrent;
using RedisLib.Tests.Connections;
using TestServers;

namespace RedisLib.Tests.NearCaching;

/// <summary>
/// Tests the near cache lease protocol against a scripted leader. The clock is frozen, so timers don't send any requests.
/// </summary>
public sealed class LeaseProtocolTests
{
    private const string Info = "raft_dbid:abc\r\nraft_node_id:1\r\nraft_state:up\r\nraft_role:leader\r\nraft_is_voting:yes\r\n"
        + "raft_leader_id:1\r\nraft_current_term:1\r\nraft_commit_index:1\r\nraft_last_applied_index:1\r\n";

    private const string Open = "OPEN\r\n";
    private const string Tracking = "OPTIN\r\n";
    private const string Acknowledgement = "LEASE\r\n$1\r\n1\r\n";
    private const string Close = "CLOSE\r\n";
    private const string FieldTtls = "FIELDS\r\n$1\r\n1\r\n$5\r\nfield\r\n";

    /// <summary>The scripted replies, keyed by the suffix of the matching request.</summary>
    private readonly Dictionary<string, string> _replies = new()
    {
        ["HELLO\r\n$1\r\n3\r\n"] = "%1\r\n$5\r\nproto\r\n:3\r\n",
        ["FOLLOWER\r\n"] = "+OK\r\n",
        ["RAFT.INFO\r\n"] = $"${Info.Length}\r\n{Info}\r\n",
        ["ROLE\r\n"] = "*3\r\n$6\r\nmaster\r\n:1\r\n*0\r\n",
        [Open] = ":7\r\n",
        [Tracking] = "+OK\r\n",
        ["YES\r\n"] = "+OK\r\n",
        ["GET\r\n$3\r\nkey\r\n"] = "$5\r\nvalue\r\n",
        ["PTTL\r\n$3\r\nkey\r\n"] = ":-1\r\n",
        ["LEASE\r\n$1\r\n0\r\n"] = ":100\r\n",
        [Acknowledgement] = ":100\r\n",
        [Close] = "+OK\r\n",
    };

    private readonly ConcurrentDictionary<string, ScriptedPeer.Session> _received = new();
    private readonly ManualClock _clock = new();

    [Fact]
    public async Task An_invalidation_is_acknowledged_immediately_and_the_lease_is_released_on_dispose()
    {
        await using var leader = new ScriptedPeer(ServeAsync);
        await using var connection = Connect(leader);
        await Eventually.Is(async () => (await connection.ReadAsync("key")).IsLocal);

        await _received[Open].WriteAsync(">2\r\n$10\r\ninvalidate\r\n*2\r\n$5\r\nother\r\n$3\r\nkey\r\n");

        await Eventually.Is(() => _received.ContainsKey(Acknowledgement));
        Assert.False((await connection.ReadAsync("key")).IsLocal);
        await connection.DisposeAsync();
        await Eventually.Is(() => _received.ContainsKey(Close));
    }

    [Theory]
    [InlineData(Open, "ERR unknown command 'RAFT.CACHE', with args beginning with: 'OPEN'")]
    [InlineData(Tracking, "ERR The client ID you want redirect to does not exist")]
    [InlineData(Tracking, "NOPERM this user has no permissions to run the 'client|tracking' command")]
    public async Task A_read_that_the_leader_does_not_track_succeeds_but_is_not_cached(string request, string error)
    {
        _replies[request] = $"-{error}\r\n";
        await using var leader = new ScriptedPeer(ServeAsync);
        await using var connection = Connect(leader);

        await Eventually.Is(async () => (await connection.ReadAsync("key")).Text == "value" && _received.ContainsKey(request));

        Assert.Equal("value", (await connection.ReadAsync("key")).Text);
        Assert.Equal((0, 0), (connection.NearCacheStatistics!.Hits, connection.NearCacheStatistics.Entries));
    }

    [Fact]
    public async Task A_value_is_not_cached_if_its_key_expires_before_the_TTL_is_read()
    {
        string[] fields = ["field"];
        _replies["$3\r\nGET\r\n$4\r\ngone\r\n"] = "$5\r\nvalue\r\n";
        _replies["gone\r\n$5\r\nfield\r\n"] = "*1\r\n$5\r\nvalue\r\n";
        _replies["$4\r\nPTTL\r\n$4\r\ngone\r\n"] = ":-2\r\n";
        _replies[FieldTtls] = "*1\r\n:-1\r\n";
        await using var leader = new ScriptedPeer(ServeAsync);
        await using var connection = Connect(leader);
        await Eventually.Is(async () => (await connection.ReadAsync("key")).IsLocal);

        await connection.ReadAsync("gone");
        Assert.False((await connection.ReadAsync("gone")).IsLocal);
        await connection.ReadFieldsAsync("gone", fields);
        Assert.False((await connection.ReadFieldsAsync("gone", fields)).IsLocal);
    }

    [Theory]
    [InlineData("*1\r\n:10\r\n", false)]
    [InlineData("*1\r\n:11\r\n", true)]
    [InlineData("*1\r\n:-1\r\n", true)]
    [InlineData("-ERR unknown command 'HPTTL', with args beginning with: 'hash'\r\n", true)]
    public async Task A_cached_hash_field_expires_without_an_invalidation(string timeToLive, bool stays)
    {
        string[] fields = ["field"];
        _replies["hash\r\n$5\r\nfield\r\n"] = "*1\r\n$5\r\nvalue\r\n";
        _replies["$4\r\nPTTL\r\n$4\r\nhash\r\n"] = ":-1\r\n";
        _replies[FieldTtls] = timeToLive;
        await using var leader = new ScriptedPeer(ServeAsync);
        await using var connection = Connect(leader);
        await Eventually.Is(async () => (await connection.ReadFieldsAsync("hash", fields)).IsLocal);

        _clock.Advance(TimeSpan.FromMilliseconds(10));

        Assert.Equal(stays, (await connection.ReadFieldsAsync("hash", fields)).IsLocal);
    }

    [Fact]
    public async Task HPTTL_is_not_sent_on_every_hash_read_after_the_leader_denies_it()
    {
        string[] fields = ["field"];
        _replies["hash\r\n$5\r\nfield\r\n"] = "*1\r\n$5\r\nvalue\r\n";
        _replies["$4\r\nPTTL\r\n$4\r\nhash\r\n"] = ":-1\r\n";
        _replies[FieldTtls] = "-NOPERM this user has no permissions to run the 'hpttl' command\r\n";
        await using var leader = new ScriptedPeer(ServeAsync);
        await using var connection = Connect(leader);
        await Eventually.Is(async () => (await connection.ReadAsync("key")).IsLocal);
        await connection.ReadFieldsAsync("hash", fields);
        Assert.True(_received.TryRemove(FieldTtls, out _));

        Assert.False((await connection.ReadFieldsAsync("hash", fields)).IsLocal);

        Assert.False(_received.ContainsKey(FieldTtls));
        Assert.True((await connection.ReadAsync("key")).IsLocal);
    }

    private IRedisConnection Connect(ScriptedPeer leader) => RedisConnection.Create(
        new RedisOptions { Mode = RedisMode.Raft, Endpoints = [leader.Endpoint], NearCache = new(), TimeProvider = _clock });

    private async Task ServeAsync(ScriptedPeer.Session session)
    {
        while (true)
        {
            var request = await session.ReadAsync([.. _replies.Keys]);
            var (end, reply) = _replies.First(pair => request.EndsWith(pair.Key, StringComparison.Ordinal));
            _received[end] = session;
            await session.WriteAsync(reply);
        }
    }
}

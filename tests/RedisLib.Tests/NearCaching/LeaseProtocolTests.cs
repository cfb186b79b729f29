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
    private const string FieldTimes = "FIELDS\r\n$1\r\n1\r\n$5\r\nfield\r\n";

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

    private readonly ConcurrentDictionary<string, ScriptedPeer.Session> _asked = new();
    private readonly ManualClock _clock = new();

    [Fact]
    public async Task An_invalidation_is_acknowledged_at_once_and_the_lease_is_given_back_at_the_end()
    {
        await using var leader = new ScriptedPeer(AnswerAsync);
        await using var connection = Connect(leader);
        await Eventually.Is(async () => (await connection.ReadAsync("key")).IsLocal);

        await _asked[Open].WriteAsync(">2\r\n$10\r\ninvalidate\r\n*2\r\n$5\r\nother\r\n$3\r\nkey\r\n");

        await Eventually.Is(() => _asked.ContainsKey(Acknowledgement));
        Assert.False((await connection.ReadAsync("key")).IsLocal);
        await connection.DisposeAsync();
        await Eventually.Is(() => _asked.ContainsKey(Close));
    }

    [Theory]
    [InlineData(Open, "ERR unknown command 'RAFT.CACHE', with args beginning with: 'OPEN'")]
    [InlineData(Tracking, "ERR The client ID you want redirect to does not exist")]
    [InlineData(Tracking, "NOPERM this user has no permissions to run the 'client|tracking' command")]
    public async Task A_read_that_the_leader_does_not_track_is_answered_and_not_stored(string request, string error)
    {
        _replies[request] = $"-{error}\r\n";
        await using var leader = new ScriptedPeer(AnswerAsync);
        await using var connection = Connect(leader);

        await Eventually.Is(async () => (await connection.ReadAsync("key")).Text == "value" && _asked.ContainsKey(request));

        Assert.Equal("value", (await connection.ReadAsync("key")).Text);
        Assert.Equal((0, 0), (connection.NearCacheStatistics!.Hits, connection.NearCacheStatistics.Entries));
    }

    [Fact]
    public async Task A_value_whose_key_expires_before_its_time_to_live_is_read_does_not_come_from_memory()
    {
        string[] fields = ["field"];
        _replies["$3\r\nGET\r\n$4\r\ngone\r\n"] = "$5\r\nvalue\r\n";
        _replies["gone\r\n$5\r\nfield\r\n"] = "*1\r\n$5\r\nvalue\r\n";
        _replies["$4\r\nPTTL\r\n$4\r\ngone\r\n"] = ":-2\r\n";
        _replies[FieldTimes] = "*1\r\n:-1\r\n";
        await using var leader = new ScriptedPeer(AnswerAsync);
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
    public async Task A_field_of_a_hash_leaves_memory_at_its_expiry_without_an_invalidation(string timeToLive, bool stays)
    {
        string[] fields = ["field"];
        _replies["hash\r\n$5\r\nfield\r\n"] = "*1\r\n$5\r\nvalue\r\n";
        _replies["$4\r\nPTTL\r\n$4\r\nhash\r\n"] = ":-1\r\n";
        _replies[FieldTimes] = timeToLive;
        await using var leader = new ScriptedPeer(AnswerAsync);
        await using var connection = Connect(leader);
        await Eventually.Is(async () => (await connection.ReadFieldsAsync("hash", fields)).IsLocal);

        _clock.Advance(TimeSpan.FromMilliseconds(10));

        Assert.Equal(stays, (await connection.ReadFieldsAsync("hash", fields)).IsLocal);
    }

    [Fact]
    public async Task A_leader_that_has_refused_HPTTL_is_not_asked_at_each_read_of_a_hash()
    {
        string[] fields = ["field"];
        _replies["hash\r\n$5\r\nfield\r\n"] = "*1\r\n$5\r\nvalue\r\n";
        _replies["$4\r\nPTTL\r\n$4\r\nhash\r\n"] = ":-1\r\n";
        _replies[FieldTimes] = "-NOPERM this user has no permissions to run the 'hpttl' command\r\n";
        await using var leader = new ScriptedPeer(AnswerAsync);
        await using var connection = Connect(leader);
        await Eventually.Is(async () => (await connection.ReadAsync("key")).IsLocal);
        await connection.ReadFieldsAsync("hash", fields);
        Assert.True(_asked.TryRemove(FieldTimes, out _));

        Assert.False((await connection.ReadFieldsAsync("hash", fields)).IsLocal);

        Assert.False(_asked.ContainsKey(FieldTimes));
        Assert.True((await connection.ReadAsync("key")).IsLocal);
    }

    private IRedisConnection Connect(ScriptedPeer leader) => RedisConnection.Create(
        new RedisOptions { Mode = RedisMode.Raft, Endpoints = [leader.Endpoint], NearCache = new(), TimeProvider = _clock });

    private async Task AnswerAsync(ScriptedPeer.Session session)
    {
        while (true)
        {
            var request = await session.ReadAsync([.. _replies.Keys]);
            var (end, reply) = _replies.First(pair => request.EndsWith(pair.Key, StringComparison.Ordinal));
            _asked[end] = session;
            await session.WriteAsync(reply);
        }
    }
}

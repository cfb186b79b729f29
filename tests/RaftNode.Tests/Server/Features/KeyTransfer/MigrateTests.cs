using System.Net;
using System.Net.Sockets;
using System.Text;
using RaftNode.Tests.Commands;
using RaftNode.Tests.Server.Features.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.KeyTransfer;

public sealed class MigrateTests : IDisposable
{
    private const string EnableDebug = "enable-debug-command yes";

    private readonly InProcessServer _server = new(EnableDebug);
    private readonly TestConnection _source;

    public MigrateTests() => _source = _server.Connect();

    public void Dispose()
    {
        _source.Dispose();
        _server.Dispose();
    }

    [Fact]
    public async Task Keys_of_every_type_move_to_Redis_and_back_with_their_expiry()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var target = new TestConnection(redis.Endpoint.Port);
        _source.Do("DEBUG POPULATE 600 key 5000", "SETRANGE large 3000000 end", "HSET h a 1", "RPUSH l a", "SADD s a", "ZADD z 1 a");
        _source.Do("XADD x 1-1 a 1", "XGROUP CREATE x g 0", "XREADGROUP GROUP g c STREAMS x >", "EXPIRE h 100000");
        var digest = _source.Text("DEBUG DIGEST");
        var keys = string.Join(' ', _source.Execute("KEYS *").AsArray().Select(key => key.AsString()));

        Assert.Equal("OK", _source.Text($"MIGRATE localhost {redis.Endpoint.Port} \"\" 0 60000 KEYS missing {keys}"));
        Assert.Equal(("0", digest), (_source.Text("DBSIZE"), target.Text("DEBUG DIGEST")));
        Assert.InRange(target.Execute("TTL h").AsInt64(), 90000, 100000);

        Assert.Equal("OK", target.Text($"MIGRATE 127.0.0.1 {_server.Port} \"\" 0 60000 KEYS {keys}"));
        Assert.Equal(digest, _source.Text("DEBUG DIGEST"));
    }

    [Fact]
    public async Task Only_the_keys_that_the_target_accepts_are_deleted()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var target = new TestConnection(redis.Endpoint.Port);
        var migrate = $"MIGRATE 127.0.0.1 {redis.Endpoint.Port} \"\" 3 60000";
        _source.Do("MSET a 1 b 2 c 3", "HSETEX newer EX 1000 FIELDS 1 f v");
        target.Do("SELECT 3", "SET b old");

        Assert.Contains("ERR Target instance replied with error: BUSYKEY", _source.Text($"{migrate} KEYS a b newer c"));
        Assert.Equal(("0", "2"), (_source.Text("EXISTS a c"), _source.Text("EXISTS b newer")));
        Assert.Equal(("old", "3"), (target.Text("GET b"), target.Text("GET c")));

        Assert.Equal("OK", _source.Text($"{migrate} COPY REPLACE KEYS b"));
        Assert.Equal(("2", "2"), (_source.Text("GET b"), target.Text("GET b")));
    }

    [Theory]
    [InlineData("0 60000", "NOAUTH")]
    [InlineData("0 60000 AUTH wrong", "WRONGPASS")]
    [InlineData("99 60000 AUTH secret", "out of range")]
    public void No_key_is_sent_if_the_target_rejects_the_password_or_the_database(string options, string error)
    {
        using var other = new InProcessServer("requirepass secret");
        using var target = other.Connect();
        _source.Do("SET k v");
        target.Do("AUTH secret");

        Assert.Contains(error, _source.Text($"MIGRATE 127.0.0.1 {other.Port} k {options}"));
        Assert.Equal(("1", "0"), (_source.Text("DBSIZE"), target.Text("DBSIZE")));

        Assert.Equal("OK", _source.Text($"MIGRATE 127.0.0.1 {other.Port} k 0 60000 AUTH2 default secret"));
        Assert.Equal("v", target.Text("GET k"));
    }

    [Theory]
    [InlineData("", 2)]
    [InlineData("HTTP/1.1 400 Bad Request\r\n", 2)]
    [InlineData("+OK\r\n+QUEUED\r\n+QUEUED\r\n", 2)]
    [InlineData("+OK\r\n+OK\r\n+O", 1)]
    public async Task An_unacknowledged_key_is_not_deleted(string replies, int left)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _source.Do("MSET a 1 b 2");

        _source.Send(CommandRunner.Words($"MIGRATE 127.0.0.1 {((IPEndPoint)listener.LocalEndpoint).Port} \"\" 0 60000 KEYS a b"));
        using var target = await listener.AcceptSocketAsync();
        await target.SendAsync(Encoding.ASCII.GetBytes(replies));
        target.Shutdown(SocketShutdown.Send);

        Assert.StartsWith("IOERR", _source.Receive().AsString());
        Assert.Equal(($"{left}", "2"), (_source.Text("DBSIZE"), _source.Text("GET b")));
    }

    [Fact]
    public void A_key_is_not_deleted_if_the_target_is_unreachable_or_is_the_source()
    {
        _source.Do("SET k v");

        Assert.Contains("IOERR", _source.Text($"MIGRATE 127.0.0.1 {FreePorts.Next()} k 0 60000"));
        Assert.Contains("IOERR", _source.Text($"MIGRATE 127.0.0.1 {_server.Port} k 0 20 REPLACE"));
        Assert.Contains("Invalid port", _source.Text("MIGRATE 127.0.0.1 70000 k 0 20"));
        Assert.Equal("v", _source.Text("GET k"));
    }

    [Fact]
    public void A_user_needs_access_to_every_key()
    {
        _source.Do("ACL SETUSER mover on >secret +@all ~own:*", "MSET own:1 v other v", "AUTH mover secret");

        Assert.Contains("NOPERM", _source.Text($"MIGRATE 127.0.0.1 {_server.Port} \"\" 0 20 KEYS other KEYS own:1"));
    }

    [Fact]
    public async Task The_connection_uses_TLS_if_tls_cluster_is_on()
    {
        using var certificates = new Certificates();
        var port = FreePorts.Next();
        await using var source = await InProcess.StartAsync(
            [.. certificates.Settings, "--tls-port", $"{FreePorts.Next()}", "--tls-cluster", "yes"]);
        await using var other = await InProcess.StartAsync([.. certificates.Settings, "--tls-port", $"{port}"]);
        using var client = new TestConnection(source.Endpoint.Port);
        client.Do("CONFIG SET rdbcompression no", "SETRANGE k 3000000 end");

        Assert.Equal("OK", client.Text($"MIGRATE 127.0.0.1 {port} k 0 60000"));
        Assert.Equal("3000003", await RaftGroupServers.SendForTextAsync(other, "STRLEN", "k"));
    }

    [Fact]
    public async Task Every_node_of_a_group_deletes_the_moved_keys()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes", "--raft.election-timeout", "4000");
        var leader = await group.LeaderAsync();
        using var client = new TestConnection(group.Servers.First(server => server != leader).Endpoint.Port);
        client.Do("MSET a 1 b 2 stays 3");

        Assert.Equal("OK", client.Text($"MIGRATE 127.0.0.1 {_server.Port} \"\" 0 60000 KEYS a b"));

        Assert.Equal("2", _source.Text("EXISTS a b"));
        foreach (var server in group.Servers)
        {
            await Eventually.Is(async () => (await RaftGroupServers.SendForTextAsync(server, "INFO", "keyspace")).Contains("db0:keys=1,"));
        }
    }

    [Fact]
    public async Task A_leader_gives_up_on_an_unresponsive_target_before_the_election_timeout()
    {
        await using var group = await InProcess.FormGroupAsync(1, "--raft.election-timeout", "200");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TestConnection((await group.LeaderAsync()).Endpoint.Port);
        client.Do("SET k v");

        Assert.Contains("raft.election-timeout", client.Text($"MIGRATE 127.0.0.1 {((IPEndPoint)listener.LocalEndpoint).Port} k 0 600000"));
        Assert.Equal("v", client.Text("GET k"));
    }
}

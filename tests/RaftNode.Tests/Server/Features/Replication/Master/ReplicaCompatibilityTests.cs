using System.Text;
using RaftNode.Tests.Commands;
using RaftNode.Tests.Raft.Transport;
using RaftNode.Tests.Server.Features.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Master;

/// <summary>
/// Tests that each replica receives either a format that it can load or an error. The handshakes match those of the real servers.
/// </summary>
public sealed class ReplicaCompatibilityTests : IDisposable
{
    private const string Redis7 = "capa psync2";
    private const string Redis8 = "capa psync2 capa rdb-channel-repl";
    private const string Valkey8 = "capa psync2 version 8.1.0";
    private const string Valkey9 = "capa psync2 version 9.1.0";
    private const string RaftNode = "capa field-expiry version 9.0.0";
    private const string Expire = "HPEXPIREAT h 4102444800000 FIELDS 1 a";
    private const string Release = "XNACK s g FAIL IDS 1 1";
    private const string Produce = "XADD s IDMP p m * a 1";

    private readonly RecordedLog _log = new();
    private readonly InProcessServer _server;
    private readonly TestConnection _master;

    public ReplicaCompatibilityTests()
    {
        _server = new InProcessServer(_log, ["repl-ping-replica-period 3600", "enable-debug-command yes"]);
        _master = _server.Connect();
        _master.Do("HSET h a x", "XADD s 1 a 1", "XADD s 2 a 1", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >", "XACK s g 2");
    }

    public void Dispose()
    {
        _master.Dispose();
        _server.Dispose();
    }

    [Theory]
    [InlineData(Valkey9, "PING", "REDIS0010")]
    [InlineData(Valkey9, Expire, "VALKEY080")]
    [InlineData(Valkey9, "XCFGSET s IDMP-MAXSIZE 5", "VALKEY080")]
    [InlineData(Valkey8, "XCFGSET s IDMP-MAXSIZE 5", "REDIS0010")]
    [InlineData(Redis8, Expire, "REDIS0012")]
    [InlineData(Redis8, Produce, "REDIS0013")]
    [InlineData(Redis8, Release, "REDIS0014")]
    [InlineData(RaftNode, Release, "REDIS0014")]
    public void A_replica_gets_a_snapshot_in_its_format(string handshake, string write, string header)
    {
        _master.Do(write);
        using var replica = Connect(handshake);
        using var folder = new TemporaryDirectory();

        var snapshot = replica.Synchronize();

        Assert.StartsWith(header, snapshot);
        File.WriteAllText(Path.Combine(folder.Path, "dump.rdb"), snapshot, Encoding.Latin1);
        using var loaded = new InProcessServer($"dir {folder.Path}", "enable-debug-command yes");
        using var client = loaded.Connect();
        Assert.Equal(_master.Text("DEBUG DIGEST"), client.Text("DEBUG DIGEST"));
    }

    [Fact]
    public void Valkey_gets_a_large_hash_in_the_layout_of_its_own_payloads()
    {
        _master.Do([.. Enumerable.Range(0, 2000).Select(i => $"HSET h f{i} v"), Expire]);
        using var replica = Connect(Valkey9);

        var snapshot = replica.Synchronize();

        Assert.Contains("\u0016\u0001h", snapshot, StringComparison.Ordinal);
        Assert.Contains("\u0001a\u0001x\0\u00d8\u00c3,\u00bb\u0003\0\0", snapshot, StringComparison.Ordinal);
        Assert.Contains("\u0002f7\u0001v" + new string('\u00ff', 8), snapshot, StringComparison.Ordinal);
    }

    [Fact]
    public void Valkey_gets_field_expiration_as_commands_even_from_RESTORE()
    {
        using var replica = Connect(Valkey9);
        replica.Synchronize();

        _master.Do(Expire);
        _master.Execute([.. CommandRunner.Words("RESTORE copy 0"), _master.Execute("DUMP h").AsBytes()]);

        var stream = replica.Next(6);
        Assert.Equal([Expire, "MULTI", "HPEXPIREAT copy 4102444800000 FIELDS 1 a", "EXEC"], [stream[1], stream[2], stream[4], stream[5]]);
        Assert.StartsWith("RESTORE copy 0 \u0004\u0001\u0001a\u0001x\n\0", stream[3], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Valkey8, Expire, "key 'h' in database 0 has hash fields with a TTL", "HPERSIST h FIELDS 1 a")]
    [InlineData(Valkey9, Release, "key 's' in database 0 has entries released by XNACK", "XACK s g 1")]
    [InlineData(Valkey9, Produce, "key 's' in database 0 has idempotent IDs", "XCFGSET s IDMP-DURATION 1")]
    public async Task Valkey_gets_a_sync_error_until_the_unsupported_data_is_removed(
        string handshake, string write, string reason, string remedy)
    {
        _master.Do(write);
        using var replica = Connect(handshake);

        Assert.All([1, 2], _ => Assert.StartsWith($"-NOMASTERLINK Can't SYNC: {reason}", replica.Execute("PSYNC ? -1")));

        Assert.StartsWith($"ip=127.0.0.1,port=7000,reason={reason}", _master.Field("sync_error0"));
        Assert.Contains(reason, Assert.Single(_log.Lines, line => line.Event == "ReplicaCannotSync").Text);
        _master.Do(remedy);
        replica.Synchronize();
        replica.Send($"REPLCONF ACK {replica.Offset}");
        await Eventually.Is(() => _master.Field("sync_error0") is null);
    }

    [Theory]
    [InlineData(Redis7, Expire, "REDIS0012")]
    [InlineData(Redis7, "BITOP ONE target missing h2", "REDIS0010")]
    [InlineData(Redis8, "XTRIM s MAXLEN 0 ACKED", "REDIS0013")]
    [InlineData(Redis8, Produce, "REDIS0013")]
    [InlineData(Redis8, Release, "REDIS0014")]
    public void A_replica_is_disconnected_before_a_write_that_it_may_not_support(string handshake, string write, string header)
    {
        _master.Do("SET h2 1");
        using var first = Connect(handshake);
        first.Synchronize();

        _master.Do(write, "XACK s g 1");

        Assert.Empty(first.ReadToEnd());
        using var second = Connect(handshake);
        Assert.StartsWith("+FULLRESYNC", second.Execute($"PSYNC {first.Id} {first.Offset + 1}"));
        Assert.StartsWith(header, second.ReadSnapshot());
    }

    [Fact]
    public async Task A_replica_that_has_loaded_a_newer_snapshot_continues_across_newer_writes()
    {
        _master.Do(Release);
        using var first = Connect(Redis8);
        first.Synchronize();
        first.Send($"REPLCONF ACK {first.Offset}");
        _master.Do("WAIT 1 0", "CLIENT KILL TYPE replica", Release);
        await _master.WaitForFieldAsync("connected_slaves", "0");
        using var second = Connect(Redis8);

        Assert.StartsWith("+CONTINUE", second.Execute($"PSYNC {first.Id} {first.Offset + 1}"));
        Assert.Contains(Release, Enumerable.Range(0, 3).Select(_ => second.Next()));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Redis_7_is_reported_after_it_rejects_its_snapshot_and_follows_once_the_cause_is_gone()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var replica = new TestConnection(redis.Endpoint.Port);
        _master.Do(Expire);

        replica.Do($"REPLICAOF 127.0.0.1 {_server.Port}");

        await Eventually.Is(() => _master.Field("sync_error0")?.Contains("HPERSIST") == true, MasterConnections.WaitTimeout);
        Assert.Equal(2, _master.Number("sync_full"));
        _master.Do("HPERSIST h FIELDS 1 a");
        await replica.WaitForFieldAsync("master_link_status", "up");
        await replica.WaitForSameDataAsync(_master);
    }

    private StreamClient Connect(string handshake)
    {
        var replica = new StreamClient(_server.Port);
        Assert.Equal("+OK", replica.Execute($"REPLCONF listening-port 7000 {handshake}"));
        return replica;
    }
}

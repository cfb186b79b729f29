using System.Diagnostics.Metrics;
using RedisLib.IntegrationTests.Modes;
using TestServers;

namespace RedisLib.IntegrationTests.NearCaching;

/// <summary>Tests the near cache against a single Redis server.</summary>
public sealed class TrackingTests : IAsyncLifetime
{
    private RedisProcess _server = null!;
    private IRedisConnection _reader = null!;
    private IRedisConnection _writer = null!;

    private RedisOptions Options => new() { Mode = RedisMode.MasterReplica, Endpoints = [_server.Endpoint], Name = $"{_server.Endpoint}" };

    public async Task InitializeAsync()
    {
        _server = await RedisProcess.StartAsync();
        _writer = RedisConnection.Create(Options.WithLongTimeouts());
        _reader = Options.ConnectWithNearCache();
        await _writer.RunAsync("SET", "key", "old");
        await _reader.WaitUntilCachedAsync("key", "old");
    }

    public async Task DisposeAsync()
    {
        await _reader.DisposeAsync();
        await _writer.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public Task A_local_read_completes_synchronously_without_allocating() => Eventually.Is(async () =>
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var reading = _reader.ReadAsync("key");
        var isFree = reading.IsCompletedSuccessfully && GC.GetAllocatedBytesForCurrentThread() == before;
        return (await reading).IsLocal && isFree;
    });

    [Fact]
    public async Task Changes_by_other_clients_invalidate_entries_and_update_the_metrics()
    {
        await _writer.RunAsync("FLUSHALL");
        await _reader.WaitUntilCachedAsync("key", null);
        await _writer.RunAsync("SET", "key", "new");
        await _reader.WaitUntilCachedAsync("key", "new");

        var seen = new Dictionary<string, long>();
        using var listener = new MeterListener { InstrumentPublished = (instrument, self) => Enable(self, instrument) };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
            seen[$"{tags[0].Value} {instrument.Name.Split('.')[^1]}"] = value);
        listener.Start();
        listener.RecordObservableInstruments();
        var statistics = _reader.NearCacheStatistics!;
        Assert.True(statistics is { Hits: >= 3, Misses: >= 3, Invalidations: >= 2, Entries: 1, IsExact: false });
        Assert.Equal(
            [statistics.Hits, statistics.Misses, statistics.Invalidations, 0, 1, statistics.Bytes],
            "hits misses invalidations evictions entries size".Split(' ').Select(name => seen[$"{_reader.Name} {name}"]));
        Assert.Null(_writer.NearCacheStatistics);

        static void Enable(MeterListener listener, Instrument instrument)
        {
            if (instrument.Name.StartsWith("redis.client.near_cache.", StringComparison.Ordinal))
            {
                listener.EnableMeasurementEvents(instrument);
            }
        }
    }

    [Theory]
    [InlineData(false, "MSET other new key new")]
    [InlineData(true, "SET key new")]
    [InlineData(false, "EVAL redis.call('set','key','new') 0")]
    public async Task A_read_sees_an_earlier_pending_write_on_the_same_connection(bool isTransaction, string line)
    {
        var words = line.Split(' ');
        var write = RedisCommand.Create(words[0], [.. words[1..]]);
        _server.Pause();

        Task writing = isTransaction ? _reader.ExecuteTransactionAsync([write]).AsTask() : _reader.ExecuteAsync(write).AsTask();
        var reading = _reader.ReadAsync("key");
        _server.Resume();

        Assert.Equal("new", (await reading).Text);
        await writing;
        await _reader.WaitUntilCachedAsync("key", "new");
    }

    [Fact]
    public async Task Cached_hash_fields_are_used_only_for_an_identical_read()
    {
        string[] fields = ["a", "b"];
        foreach (var value in new[] { "old", "new" })
        {
            await _writer.RunAsync("HSET", "hash", "a", value);
            await Eventually.Is(async () => await _reader.ReadFieldsAsync("hash", fields) is ([var a, { IsNull: true }], IsLocal: true)
                && a.AsString() == value);
        }

        Array.Reverse(fields);
        Assert.Equal("new", (await _reader.ReadFieldsAsync("hash", fields)).Values[1].AsString());
        Assert.Equal("WRONGTYPE", (await Assert.ThrowsAsync<RedisServerException>(async () => await _reader.ReadAsync("hash"))).Code);
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(async () => await _reader.ReadFieldsAsync("key", default));
    }

    [Fact]
    public async Task An_entry_expires_with_its_key_even_without_an_invalidation()
    {
        await _writer.RunAsync("DEBUG", "SET-ACTIVE-EXPIRE", 0);
        await _reader.RunAsync("SET", "key", "far", "PX", long.MaxValue / 2);
        await _reader.WaitUntilCachedAsync("key", "far");

        await _reader.RunAsync("PEXPIRE", "key", 200);

        await _reader.WaitUntilCachedAsync("key", null);
    }

    [Fact]
    public async Task A_change_made_while_disconnected_is_seen()
    {
        await _writer.ExecuteTransactionAsync(
            [RedisCommand.Create("CLIENT", "KILL", "TYPE", "NORMAL"), RedisCommand.Create("SET", "key", "new")]);

        await _reader.WaitUntilCachedAsync("key", "new");
    }

    [Fact]
    public async Task Local_reads_stop_before_a_hung_connection_times_out()
    {
        _server.Pause();
        await Eventually.Is(() => !_reader.ReadAsync("key").AsTask().IsCompleted);
        _server.Resume();

        await _reader.WaitUntilCachedAsync("key", "old");
    }

    [Fact]
    public async Task A_disposed_connection_does_not_serve_cached_reads()
    {
        await _reader.DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(async () => await _reader.ReadAsync("key"));
    }

    [Theory]
    [InlineData("client|tracking")]
    [InlineData("pttl")]
    [InlineData("ping")]
    public async Task The_near_cache_is_bypassed_if_the_user_lacks_a_required_permission(string permission)
    {
        await _writer.RunAsync("ACL", "SETUSER", "app", "on", ">p", "~*", "+@all", $"-{permission}");

        await (Options with { User = "app", Password = "p" }).AssertNotCachedAsync(_writer, permission);
    }

    [Fact]
    public async Task The_near_cache_is_bypassed_if_the_server_lacks_RESP3()
    {
        await using var old = await RedisProcess.StartAsync("rename-command HELLO \"\"");
        var options = Options with { Endpoints = [old.Endpoint] };
        await using var writer = RedisConnection.Create(options.WithLongTimeouts());

        await options.AssertNotCachedAsync(writer, "RESP3");
    }

    [Fact]
    public async Task The_near_cache_works_over_TLS_with_the_documented_permissions()
    {
        using var certificates = new Certificates();
        string[] user = ["user app on >p ~app:* +get +set +pttl +ping +client|tracking"];
        await using var server = await RedisProcess.StartAsync(new RedisProcessOptions { Certificates = certificates, ConfigLines = user });
        var options = Options with { Endpoints = [server.Endpoint], Tls = certificates.Tls, User = "app", Password = "p" };
        await using var reader = options.ConnectWithNearCache();
        await using var writer = options.ConnectWithNearCache();
        await reader.WaitUntilCachedAsync("app:key", null);

        await Assert.ThrowsAsync<RedisServerException>(async () => await reader.ReadAsync("foreign"));
        Assert.Equal(1, reader.NearCacheStatistics!.Entries);
        await writer.RunAsync("SET", "app:key", "new");

        await reader.WaitUntilCachedAsync("app:key", "new");
    }
}

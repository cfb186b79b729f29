using RedisLib.NearCaching;
using RedisLib.Resp;

namespace RedisLib.Tests.NearCaching;

public sealed class CacheTableTests
{
    private readonly CacheLease _lease = new();
    private CacheTable _table = new(new NearCacheOptions());

    public CacheTableTests() => _lease.Extend(At(0), At(100));

    [Fact]
    public void An_entry_is_read_only_under_a_lease_and_outlasts_a_pause_between_leases()
    {
        Store("key");
        Assert.Equal("value", Read("key", at: 99));
        Assert.Null(Read("key", at: 100));

        _lease.Extend(At(200), TimeSpan.Zero);
        Assert.Null(Read("key", at: 199));
        _lease.Extend(At(200), At(100));
        _lease.Extend(At(210), At(10));
        Assert.Equal("value", Read("key", at: 299));
        Assert.Null(Read("key", at: 300));
    }

    [Fact]
    public void A_reply_that_arrives_after_its_invalidation_does_not_replace_a_newer_entry()
    {
        var overtaken = Begin("kéy")!;
        Assert.Null(Read("kéy"));
        _table.Invalidate("kéy"u8);
        Store("kéy", "new");
        var bytes = _table.Bytes;

        _table.Complete(overtaken, RespValue.BulkString("old"), TimeSpan.MaxValue);

        Assert.Equal(("new", bytes), (Read("kéy"), _table.Bytes));
    }

    [Fact]
    public void A_lost_connection_drops_only_its_own_entries_and_pending_fills()
    {
        Store("stored");
        var fill = Begin("asked")!;
        _table.BeginFill(new CacheLease(), "other", [], At(0));

        _table.Close(_lease);
        _table.Complete(fill, RespValue.Null, TimeSpan.MaxValue);

        Assert.Equal((null, null, 1), (Read("stored"), Read("asked"), _table.Count));
        Assert.Null(Begin("later"));
    }

    [Fact]
    public void A_key_is_not_cached_until_all_local_writes_to_it_complete()
    {
        Store("key");
        _table.BeginWrite("key"u8);
        Assert.Null(Read("key"));
        _table.BeginWrite("key"u8);
        _table.EndWrite("key"u8);
        Assert.Null(Begin("key"));
        _table.EndWrite("key"u8);
        Store("key");

        _table.BeginWriteOfAllKeys();
        Assert.Null(Read("key"));
        Assert.Null(Begin("key"));
        _table.EndWriteOfAllKeys();
        Assert.NotNull(Begin("key"));
    }

    [Fact]
    public void An_expired_or_abandoned_entry_is_filled_again()
    {
        _table.Abandon(Begin("key")!);
        _table.Complete(Begin("key")!, RespValue.BulkString("value"), expiresAt: At(50));

        Assert.Equal(("value", null), (Read("key", at: 49), Read("key", at: 50)));
        Assert.NotNull(_table.BeginFill(_lease, "key", [], At(50)));
    }

    [Fact]
    public void A_malformed_or_oversized_key_is_not_cached()
    {
        Assert.Null(Begin("half\ud83d"));
        Assert.Null(Begin(new string('é', (CacheTable.MaxKeyBytes / 2) + 1)));
        Assert.NotNull(Begin(new string('é', CacheTable.MaxKeyBytes / 2)));
    }

    [Theory]
    [InlineData(10, long.MaxValue)]
    [InlineData(int.MaxValue, 3000)]
    public void A_scan_stays_within_the_limits_and_does_not_evict_the_hot_key(int entries, long bytes)
    {
        _table = new(new NearCacheOptions { MaxEntries = entries, MaxBytes = bytes });
        Store("hot");
        for (var number = 0; number < 1000; number++)
        {
            Assert.NotNull(Read("hot"));
            Store($"cold:{number}");
            Assert.InRange(_table.Count, 2, entries);
            Assert.InRange(_table.Bytes, 1, bytes);
        }

        Assert.Equal(1001, _table.Evictions + _table.Count);
        _table.InvalidateAll();
        Assert.Equal((0, 0), (_table.Count, _table.Bytes));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4000)]
    public void A_value_that_is_too_large_is_not_stored(long bytes)
    {
        _table = new(new NearCacheOptions { MaxBytes = bytes });

        Store("key", new string('x', 1001));

        Assert.Equal((0, 0), (_table.Count, _table.Bytes));
    }

    private static TimeSpan At(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private CacheEntry? Begin(string key) => _table.BeginFill(_lease, key, [], At(0));

    private void Store(string key, string value = "value") => _table.Complete(Begin(key)!, RespValue.BulkString(value), TimeSpan.MaxValue);

    private string? Read(string key, int at = 0) => _table.Find(key, [], At(at))?.Value.ToString();
}

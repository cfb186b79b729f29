using Microsoft.Extensions.Caching.Distributed;
using RedisLib.Caching;
using RedisLib.Resp;

namespace RedisLib.Tests.Caching;

public sealed class CacheExpirationTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 20, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void An_entry_without_expiration_options_never_expires()
    {
        var expiration = CacheExpiration.FromOptions(new DistributedCacheEntryOptions(), Now);

        Assert.Null(expiration.RemainingMilliseconds(Now));
        Assert.Equal((-1, -1), (expiration.AbsoluteTicks, expiration.SlidingTicks));
    }

    [Fact]
    public void The_earlier_of_absolute_and_sliding_expiration_applies()
    {
        var expiration = CacheExpiration.FromOptions(
            new DistributedCacheEntryOptions { AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(
                3), SlidingExpiration = TimeSpan.FromMinutes(2) }, Now);

        Assert.Equal(120_000, expiration.RemainingMilliseconds(Now));
        Assert.Equal(60_000, expiration.RemainingMilliseconds(Now + TimeSpan.FromMinutes(2)));
        Assert.Equal(1, expiration.RemainingMilliseconds(Now + TimeSpan.FromMinutes(4)));
    }

    [Fact]
    public void An_absolute_expiration_in_another_time_zone_is_converted_to_UTC()
    {
        var expiration = CacheExpiration.FromOptions(
            new DistributedCacheEntryOptions { AbsoluteExpiration = Now.AddMinutes(1).ToOffset(TimeSpan.FromHours(5)) }, Now);

        Assert.Equal(Now.AddMinutes(1).Ticks, expiration.AbsoluteTicks);
        Assert.Equal(60_000, expiration.RemainingMilliseconds(Now));
    }

    [Fact]
    public void An_absolute_expiration_in_the_past_is_rejected() =>
        Assert.Throws<ArgumentOutOfRangeException>(() =>
            CacheExpiration.FromOptions(new DistributedCacheEntryOptions { AbsoluteExpiration = Now }, Now));

    [Fact]
    public void A_stored_expiration_round_trips()
    {
        var expiration = new CacheExpiration(Now, TimeSpan.FromSeconds(5));

        Assert.Equal(
            expiration,
            CacheExpiration.Read(RespValue.BulkString($"{expiration.AbsoluteTicks}"), RespValue.BulkString($"{expiration.SlidingTicks}")));
        Assert.Equal(default, CacheExpiration.Read(RespValue.BulkString("-1"), RespValue.Null));
    }
}

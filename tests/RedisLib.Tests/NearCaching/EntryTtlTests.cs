using RedisLib.NearCaching;
using RedisLib.Resp;

namespace RedisLib.Tests.NearCaching;

public sealed class EntryTtlTests
{
    private static readonly RespValue Value = RespValue.BulkString("value");

    [Theory]
    [InlineData(10, 20, 30, 10)]
    [InlineData(30, 10, 20, 10)]
    [InlineData(-1, -1, 10, 10)]
    [InlineData(-1, 10, -2, 0)]
    [InlineData(-1, -1, -1, null)]
    public void Fields_are_cached_until_any_field_or_the_key_expires(int key, int first, int second, int? ttl) =>
        Assert.Equal(ttl, GetTtlMilliseconds([Value, Value], key, first, second));

    [Fact]
    public void A_missing_field_does_not_shorten_the_TTL_of_the_other_fields() =>
        Assert.Equal(10, GetTtlMilliseconds([Value, RespValue.Null], key: -1, first: 10, second: -2));

    private static int? GetTtlMilliseconds(RespValue[] fields, int key, int first, int second)
    {
        RespValue[] replies =
            [RespValue.Integer(key), RespValue.Aggregate(RespType.Array, [RespValue.Integer(first), RespValue.Integer(second)])];
        return (int?)EntryTtl.Calculate(RespValue.Aggregate(RespType.Array, fields), replies, missingKeyTtl: null)?.TotalMilliseconds;
    }
}

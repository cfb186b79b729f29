using RedisLib.NearCaching;
using RedisLib.Resp;

namespace RedisLib.Tests.NearCaching;

public sealed class EntryLifeTests
{
    private static readonly RespValue Value = RespValue.BulkString("value");

    [Theory]
    [InlineData(10, 20, 30, 10)]
    [InlineData(30, 10, 20, 10)]
    [InlineData(-1, -1, 10, 10)]
    [InlineData(-1, 10, -2, 0)]
    [InlineData(-1, -1, -1, null)]
    public void Fields_are_cached_until_the_first_of_them_or_their_key_expires(int key, int first, int second, int? life) =>
        Assert.Equal(life, MillisecondsOf([Value, Value], key, first, second));

    [Fact]
    public void A_field_that_the_hash_lacks_does_not_shorten_the_life_of_the_others() =>
        Assert.Equal(10, MillisecondsOf([Value, RespValue.Null], key: -1, first: 10, second: -2));

    private static int? MillisecondsOf(RespValue[] fields, int key, int first, int second)
    {
        RespValue[] answers =
            [RespValue.Integer(key), RespValue.Aggregate(RespType.Array, [RespValue.Integer(first), RespValue.Integer(second)])];
        return (int?)EntryLife.Of(RespValue.Aggregate(RespType.Array, fields), answers, lifeOfAbsence: null)?.TotalMilliseconds;
    }
}

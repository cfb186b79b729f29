using RedisLib.Resp;

namespace RedisLib.NearCaching;

/// <summary>
/// Calculates how long a reply can be cached. A server may send the invalidation for an expired key or field late, so each cacheable read
/// also fetches the TTLs.
/// </summary>
internal static class EntryTtl
{
    /// <summary>The value that PTTL and HPTTL return for a key or field that doesn't exist.</summary>
    private const long Missing = -2;

    /// <summary>The upper limit for a TTL. Redis allows TTLs that would overflow a <see cref="TimeSpan"/>.</summary>
    private static readonly TimeSpan MaxTtl = TimeSpan.FromDays(365);

    /// <summary>Returns the TTL commands to send after a read: PTTL, and also HPTTL if hash fields were read.</summary>
    public static RedisCommand[] CreateCommands(string key, ReadOnlySpan<string> fields) => fields.IsEmpty
        ? [RedisCommand.Create("PTTL", key)]
        : [RedisCommand.Create("PTTL", key), RedisCommand.Create("HPTTL", [key, "FIELDS", fields.Length, .. fields])];

    /// <summary>Returns the time until the key or any of the fields that were read expires, or null if none of them has a TTL.</summary>
    /// <param name="value">The reply to the read.</param>
    /// <param name="replies">The replies to the commands from <see cref="CreateCommands"/>.</param>
    /// <param name="missingKeyTtl">The value to return for a missing key.</param>
    public static TimeSpan? Calculate(RespValue value, ReadOnlySpan<RespValue> replies, TimeSpan? missingKeyTtl)
    {
        var isAbsent = value.IsNull || (value.IsAggregate && value.AsArray().All(field => field.IsNull));
        if (isAbsent && replies[0].AsInt64() == Missing)
        {
            return missingKeyTtl;
        }

        var ttl = ParseTtl(replies[0]);
        return replies is [_, var times]
            ? value.AsArray().Zip(times.AsArray(), (field, time) => field.IsNull ? null : ParseTtl(time)).Append(ttl).Min()
            : ttl;
    }

    private static TimeSpan? ParseTtl(RespValue timeToLive) => timeToLive.AsInt64() switch
    {
        // The key or field expired or was deleted between the read and the TTL query.
        Missing => TimeSpan.Zero,
        < 0 => null,
        var milliseconds => TimeSpan.FromMilliseconds(Math.Min(milliseconds, MaxTtl.TotalMilliseconds)),
    };
}

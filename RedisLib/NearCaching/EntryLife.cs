using RedisLib.Resp;

namespace RedisLib.NearCaching;

/// <summary>
/// The time for which a reply may be cached. A server invalidates an expired key or field only when it notices the expiry, which can be
/// late. So each fill asks for the times to live.
/// </summary>
internal static class EntryLife
{
    /// <summary>The time to live of a key or field that is not there.</summary>
    private const long Missing = -2;

    /// <summary>The longest time to live that is taken as it is. Redis allows times that no <see cref="TimeSpan"/> holds.</summary>
    private static readonly TimeSpan LongestLife = TimeSpan.FromDays(365);

    /// <summary>The commands that follow a read: PTTL, and HPTTL if there are fields.</summary>
    public static RedisCommand[] Questions(string key, ReadOnlySpan<string> fields) => fields.IsEmpty
        ? [RedisCommand.Create("PTTL", key)]
        : [RedisCommand.Create("PTTL", key), RedisCommand.Create("HPTTL", [key, "FIELDS", fields.Length, .. fields])];

    /// <summary>Returns the time until the first part of a value expires, or null if none does.</summary>
    /// <param name="value">The reply to the read.</param>
    /// <param name="answers">The replies to <see cref="Questions"/>.</param>
    /// <param name="lifeOfAbsence">The result for a missing key.</param>
    public static TimeSpan? Of(RespValue value, ReadOnlySpan<RespValue> answers, TimeSpan? lifeOfAbsence)
    {
        var isAbsent = value.IsNull || (value.IsAggregate && value.AsArray().All(field => field.IsNull));
        if (isAbsent && answers[0].AsInt64() == Missing)
        {
            return lifeOfAbsence;
        }

        var life = LifeOf(answers[0]);
        return answers is [_, var times]
            ? value.AsArray().Zip(times.AsArray(), (field, time) => field.IsNull ? null : LifeOf(time)).Append(life).Min()
            : life;
    }

    private static TimeSpan? LifeOf(RespValue timeToLive) => timeToLive.AsInt64() switch
    {
        // The key or field has ended between the read and the question.
        Missing => TimeSpan.Zero,
        < 0 => null,
        var milliseconds => TimeSpan.FromMilliseconds(Math.Min(milliseconds, LongestLife.TotalMilliseconds)),
    };
}

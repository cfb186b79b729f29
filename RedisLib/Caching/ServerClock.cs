namespace RedisLib.Caching;

/// <summary>The time of a topology, on which web servers agree however their own clocks differ.</summary>
/// <param name="connection">The topology.</param>
/// <param name="clock">Counts on between two readings, and stands in where the servers withhold TIME.</param>
internal sealed class ServerClock(IRedisConnection connection, TimeProvider clock)
{
    /// <summary>The age at which a reading is renewed: clocks drift by milliseconds meanwhile, and the master may have changed.</summary>
    private static readonly TimeSpan ReadingLife = TimeSpan.FromMinutes(1);

    private Reading? _last;

    /// <summary>The command that reads the clock. Redis may reject it without harm.</summary>
    public static RedisCommand Time { get; } = RedisCommand.Create("TIME");

    /// <summary>Returns the present time, to a second.</summary>
    public async ValueTask<DateTimeOffset> NowAsync(CancellationToken cancellationToken)
    {
        if (_last is not { } reading || clock.GetElapsedTime(reading.Timestamp) > ReadingLife)
        {
            _last = reading = new Reading(await AskAsync(cancellationToken).ConfigureAwait(false), clock.GetTimestamp());
        }

        return reading.Moment + clock.GetElapsedTime(reading.Timestamp);
    }

    private async Task<DateTimeOffset> AskAsync(CancellationToken cancellationToken)
    {
        try
        {
            var reply = await connection.QueryAsync(Time, cancellationToken).ConfigureAwait(false);
            return DateTimeOffset.FromUnixTimeSeconds(reply.AsArray()[0].AsInt64());
        }
        catch (RedisServerException)
        {
            return clock.GetUtcNow();
        }
    }

    private sealed record Reading(DateTimeOffset Moment, long Timestamp);
}

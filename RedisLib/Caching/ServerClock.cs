namespace RedisLib.Caching;

/// <summary>Provides the Redis server's current time, so that web servers agree on the time even if their own clocks differ.</summary>
/// <param name="connection">The Redis connection.</param>
/// <param name="clock">The local clock, used to measure time between samples and as a fallback if the server rejects <c>TIME</c>.</param>
internal sealed class ServerClock(IRedisConnection connection, TimeProvider clock)
{
    /// <summary>The interval after which the server time is sampled again, to account for clock drift and failovers.</summary>
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMinutes(1);

    private Sample? _last;

    /// <summary>Gets the <c>TIME</c> command. If Redis rejects it, the local clock is used instead.</summary>
    public static RedisCommand Time { get; } = RedisCommand.Create("TIME");

    /// <summary>Returns the current server time, accurate to about one second.</summary>
    public async ValueTask<DateTimeOffset> NowAsync(CancellationToken cancellationToken)
    {
        if (_last is not { } sample || clock.GetElapsedTime(sample.Timestamp) > SampleInterval)
        {
            _last = sample = new Sample(await QueryTimeAsync(cancellationToken).ConfigureAwait(false), clock.GetTimestamp());
        }

        return sample.ServerTime + clock.GetElapsedTime(sample.Timestamp);
    }

    private async Task<DateTimeOffset> QueryTimeAsync(CancellationToken cancellationToken)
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

    private sealed record Sample(DateTimeOffset ServerTime, long Timestamp);
}

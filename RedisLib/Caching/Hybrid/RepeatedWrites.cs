using RedisLib.Resp;

namespace RedisLib.Caching.Hybrid;

/// <summary>Writes that go on to the next master when their reply is lost.</summary>
internal static class RepeatedWrites
{
    /// <summary>Unlike a repeatable transaction, this write has a number in a Raft group, so a failover applies it once there.</summary>
    public static async Task<RespValue> ExecuteRepeatableAsync(
        this IRedisConnection connection, RedisCommand command, CancellationToken token)
    {
        try
        {
            return await connection.ExecuteAsync(command, token).ConfigureAwait(false);
        }
        catch (RedisUnavailableException failure) when (failure.MayHaveBeenApplied)
        {
            return await connection.ExecuteAsync(command, token).ConfigureAwait(false);
        }
    }
}

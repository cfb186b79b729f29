namespace RedisLib.Locks;

/// <summary>Acquires, renews, and releases one Redis key of a lock on behalf of one owner.</summary>
/// <remarks>
/// The key is a set that contains only the owner's ID and expires with the lease. This lets set commands check ownership without a script.
/// All operations are safe to retry.
/// </remarks>
/// <param name="connection">The Redis connection.</param>
/// <param name="key">The lock key. It has a hash tag so that keys derived from it map to the same slot.</param>
/// <param name="owner">The owner's unique ID.</param>
/// <param name="lease">The time after which the lock expires unless it is renewed.</param>
internal sealed class LockKey(IRedisConnection connection, string key, string owner, TimeSpan lease)
{
    /// <summary>Gets the temporary key in which the lock and its TTL are prepared before being renamed to the lock key.</summary>
    private string StagingKey => field ??= $"{key}:{owner}";

    private string TokenKey => $"{key}:token";

    /// <summary>Acquires the key if it is free or already held by this owner.</summary>
    /// <param name="tokenStep">The amount by which to advance the fencing token counter.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <returns>A fencing token greater than all previous tokens, or null if another owner holds the key.</returns>
    public async ValueTask<long?> TryAcquireAsync(int tokenStep, CancellationToken cancellationToken)
    {
        var replies = await connection.ExecuteTransactionAsync(
            [
                RedisCommand.Create("SREM", key, owner),
                RedisCommand.Create("SADD", StagingKey, owner),
                RedisCommand.Create("PEXPIRE", StagingKey, (long)lease.TotalMilliseconds),
                RedisCommand.Create("RENAMENX", StagingKey, key),
                RedisCommand.Create("DEL", StagingKey),
                RedisCommand.Create("INCRBY", TokenKey, tokenStep),
            ],
            isRepeatable: true,
            cancellationToken).ConfigureAwait(false);
        return replies[3].AsInt64() == 1 ? replies[5].AsInt64() : null;
    }

    /// <summary>Advances the fencing token counter by at least the given count.</summary>
    public async Task SkipTokensAsync(long count, CancellationToken cancellationToken) => await connection.ExecuteTransactionAsync(
        [RedisCommand.Create("INCRBY", TokenKey, count)], isRepeatable: true, cancellationToken).ConfigureAwait(false);

    /// <summary>Renews the lease if this owner still holds the key.</summary>
    /// <returns>Whether this owner still holds the key.</returns>
    public async Task<bool> RenewAsync(CancellationToken cancellationToken)
    {
        // If this owner has lost the lock, SMOVE moves nothing and RENAMENX returns an error, which is ignored.
        var replies = await connection.ExecuteTransactionAsync(
            [
                RedisCommand.Create("SMOVE", key, StagingKey, owner),
                RedisCommand.Create("PEXPIRE", StagingKey, (long)lease.TotalMilliseconds),
                RedisCommand.Create("RENAMENX", StagingKey, key),
            ],
            isRepeatable: true,
            cancellationToken).ConfigureAwait(false);
        return replies[0].AsInt64() == 1;
    }

    /// <summary>Releases the key if this owner still holds it. If no server responds, the key is released when the lease expires.</summary>
    public async Task ReleaseAsync()
    {
        try
        {
            await connection.ExecuteTransactionAsync([RedisCommand.Create("SREM", key, owner)], isRepeatable: true).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is RedisException or ObjectDisposedException)
        {
            // Ignore the failure. The lease expires on its own.
        }
    }

    /// <summary>Returns whether any owner holds the key.</summary>
    public async Task<bool> IsHeldAsync(CancellationToken cancellationToken) =>
        (await connection.QueryAsync(RedisCommand.Create("EXISTS", key), cancellationToken).ConfigureAwait(false)).AsInt64() == 1;
}

namespace RedisLib.Locks;

/// <summary>
/// The commands by which one owner takes, keeps and releases the key of a lock. The key is a set whose only member is its owner, and which
/// ends with the lease. So only the owner can move or remove the member, without a script. All may be repeated.
/// </summary>
/// <param name="connection">The topology.</param>
/// <param name="key">The key. It has a hash tag, so that the keys named after it are of its slot.</param>
/// <param name="owner">The name of the owner.</param>
/// <param name="lease">The time after which the lock is free if its owner does not keep it.</param>
internal sealed class LockKey(IRedisConnection connection, string key, string owner, TimeSpan lease)
{
    /// <summary>The key at which the next lock is made ready, with its lease, before it takes its place.</summary>
    private string NextKey => field ??= $"{key}:{owner}";

    private string TokenKey => $"{key}:token";

    /// <summary>Takes the lock if it is free, or taken by this owner already.</summary>
    /// <returns>A token that is greater than all before, or null when another owner has it.</returns>
    public async ValueTask<long?> TakeAsync(CancellationToken cancellationToken)
    {
        var replies = await connection.ExecuteTransactionAsync(
            [
                RedisCommand.Create("SREM", key, owner),
                RedisCommand.Create("SADD", NextKey, owner),
                RedisCommand.Create("PEXPIRE", NextKey, (long)lease.TotalMilliseconds),
                RedisCommand.Create("RENAMENX", NextKey, key),
                RedisCommand.Create("DEL", NextKey),
                RedisCommand.Create("INCR", TokenKey),
            ],
            isRepeatable: true,
            cancellationToken).ConfigureAwait(false);
        return replies[3].AsInt64() == 1 ? replies[5].AsInt64() : null;
    }

    /// <summary>Leaves out at least so many tokens.</summary>
    public async Task SkipTokensAsync(long count, CancellationToken cancellationToken) => await connection.ExecuteTransactionAsync(
        [RedisCommand.Create("INCRBY", TokenKey, count)], isRepeatable: true, cancellationToken).ConfigureAwait(false);

    /// <summary>Begins the lease anew if the lock is still this owner's; else it does nothing.</summary>
    /// <returns>Whether it is.</returns>
    public async Task<bool> KeepAsync(CancellationToken cancellationToken)
    {
        // Where nothing was moved, there is nothing to rename, and the last reply is an error.
        var replies = await connection.ExecuteTransactionAsync(
            [
                RedisCommand.Create("SMOVE", key, NextKey, owner),
                RedisCommand.Create("PEXPIRE", NextKey, (long)lease.TotalMilliseconds),
                RedisCommand.Create("RENAMENX", NextKey, key),
            ],
            isRepeatable: true,
            cancellationToken).ConfigureAwait(false);
        return replies[0].AsInt64() == 1;
    }

    /// <summary>Frees the lock if it is still this owner's. Where no server answers, it is free at the end of the lease.</summary>
    public async Task ReleaseAsync()
    {
        try
        {
            await connection.ExecuteTransactionAsync([RedisCommand.Create("SREM", key, owner)], isRepeatable: true).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is RedisException or ObjectDisposedException)
        {
            // The lease ends by itself.
        }
    }

    /// <summary>Whether the lock has an owner.</summary>
    public async Task<bool> IsTakenAsync(CancellationToken cancellationToken) =>
        (await connection.QueryAsync(RedisCommand.Create("EXISTS", key), cancellationToken).ConfigureAwait(false)).AsInt64() == 1;
}

using RedisLib.Administration;
using RedisLib.Resp;

namespace RedisLib;

/// <summary>
/// Represents a connection to a Redis topology in any <see cref="RedisMode"/>. The connection discovers nodes, reconnects, and follows
/// failovers automatically. It is thread-safe and should be reused for the lifetime of the process.
/// </summary>
/// <remarks>
/// Every call completes within <see cref="RedisOptions.OperationTimeout"/>. A call throws <see cref="RedisServerException"/> if a server
/// rejects the command, or <see cref="RedisUnavailableException"/> if no eligible node replies in time.
/// </remarks>
public interface IRedisConnection : IAsyncDisposable
{
    /// <summary>
    /// Gets the name that the connection was registered with, such as <c>sentinel</c>. The name is included in telemetry.
    /// </summary>
    string Name { get; }

    /// <summary>Gets the topology mode of this connection.</summary>
    RedisMode Mode { get; }

    /// <summary>
    /// Gets the endpoint of the current master, or <see langword="null"/> if it is unknown. In Cluster mode, this is the master of the
    /// lowest slot.
    /// </summary>
    RedisEndpoint? MasterEndpoint { get; }

    /// <summary>
    /// Gets the endpoint of a replica that can serve reads, or <see langword="null"/> if none is known. In Cluster mode, only replicas of
    /// the shard that owns the lowest slot are considered.
    /// </summary>
    RedisEndpoint? ReplicaEndpoint { get; }

    /// <summary>
    /// Gets the current near cache statistics, or <see langword="null"/> if <see cref="RedisOptions.NearCache"/> is not enabled.
    /// </summary>
    NearCacheStatistics? NearCacheStatistics => null;

    /// <summary>Reads a string value from the master, or from a replica if <see cref="RedisOptions.ReadFrom"/> allows that.</summary>
    /// <remarks>
    /// <para>With <see cref="ReadPreference.Replica"/>, a key that this connection has written is read from the master (if available) until
    /// the write has been replicated.</para>
    /// <para>If <see cref="RedisOptions.NearCache"/> is enabled, the value is returned from memory, or from the master on a cache miss. The
    /// returned bytes are then shared with other callers and must not be modified.</para>
    /// </remarks>
    /// <param name="key">The key, which is sent as UTF-8.</param>
    /// <param name="cancellationToken">A token to cancel the operation. A command that was already sent may still run.</param>
    ValueTask<ReadResult> ReadAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>Reads a string value from a node chosen uniformly at random from the key's master and replicas.</summary>
    /// <inheritdoc cref="ReadAsync" path="/param"/>
    ValueTask<ReadResult> ReadRandomAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>Reads fields of a hash, using the near cache if it is enabled and <see cref="QueryAsync"/> otherwise.</summary>
    /// <param name="key">The key, which is sent as UTF-8.</param>
    /// <param name="fields">One or more fields to read. The near cache stores only the most recently read field list for each key.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    async ValueTask<FieldsResult> ReadFieldsAsync(string key, ReadOnlyMemory<string> fields, CancellationToken cancellationToken = default)
    {
        var reply = await QueryAsync(FieldsResult.Command(key, fields.Span), cancellationToken).ConfigureAwait(false);
        return new FieldsResult(reply.AsArray(), IsLocal: false);
    }

    /// <summary>Sets a string value on the master.</summary>
    /// <remarks>
    /// If the master fails before it replies, the write is retried on the new master unless it was already replicated there. If that can't
    /// be determined, the call throws with <see cref="RedisUnavailableException.MayHaveBeenApplied"/> set.
    /// </remarks>
    /// <param name="key">The key, which is sent as UTF-8.</param>
    /// <param name="value">The value, up to 512 MB.</param>
    /// <param name="cancellationToken">A token to cancel the operation. A command that was already sent may still run.</param>
    ValueTask<WriteResult> WriteAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default);

    /// <summary>
    /// Executes a command on the master. Because all callers share the connection, commands that block or change connection state are not
    /// supported.
    /// </summary>
    /// <remarks>
    /// <para>In Cluster mode, the command is sent to the master that owns its keys, or to any master if it has no keys.</para>
    /// <para>Commands that apply to all shards (<c>FLUSHALL</c>, <c>DBSIZE</c>, <c>KEYS</c>) run on every master. Commands that apply to
    /// all nodes (<c>CONFIG SET</c>, <c>SCRIPT LOAD</c>) also run on replicas. The replies are aggregated into a single reply. Commands
    /// whose replies can't be aggregated, such as <c>SCAN</c>, are rejected.</para>
    /// <para>If the keys of <c>DEL</c>, <c>EXISTS</c>, <c>MGET</c>, <c>MSET</c>, <c>TOUCH</c>, or <c>UNLINK</c> span multiple slots, the
    /// command is split by slot and is not atomic.</para>
    /// </remarks>
    /// <param name="command">The command to execute. See <see cref="RedisCommand.Create"/>.</param>
    /// <param name="cancellationToken">A token to cancel the operation. A command that was already sent may still run.</param>
    /// <returns>The server's reply. An error reply is thrown as a <see cref="RedisServerException"/>.</returns>
    /// <exception cref="ArgumentException">
    /// The command changes connection state (<c>SELECT</c>, <c>MULTI</c>, <c>SUBSCRIBE</c>), blocks (<c>BLPOP</c>, <c>WAIT</c>), or returns
    /// per-node replies that can't be aggregated.
    /// </exception>
    ValueTask<RespValue> ExecuteAsync(RedisCommand command, CancellationToken cancellationToken = default);

    /// <summary>
    /// Executes a read-only command, such as <c>HMGET</c>, on the master. If no master is available, the command waits for one, or runs on
    /// a replica if <see cref="RedisOptions.ReadFrom"/> allows that. The command is retried if a node fails.
    /// </summary>
    /// <param name="command">The read-only command. A write command is rejected by replicas and may be applied twice on a master.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>The server's reply. An error reply is thrown as a <see cref="RedisServerException"/>.</returns>
    /// <exception cref="ArgumentException">The command blocks or changes connection state.</exception>
    ValueTask<RespValue> QueryAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        ExecuteAsync(command, cancellationToken);

    /// <summary>Executes commands atomically on the master as a <c>MULTI</c>/<c>EXEC</c> transaction, in a single round trip.</summary>
    /// <param name="commands">
    /// One or more commands. In Cluster mode, all keys must be in the same slot. Use a hash tag, as in <c>{user:7}:cart</c>.
    /// </param>
    /// <param name="isRepeatable">
    /// Whether the transaction is idempotent. If <see langword="true"/>, a transaction with an unknown outcome is retried instead of
    /// failing with <see cref="RedisUnavailableException.MayHaveBeenApplied"/> set.
    /// </param>
    /// <param name="cancellationToken">A token to cancel the operation. Commands that were already sent may still run.</param>
    /// <returns>
    /// One reply per command. If a command fails during execution, its reply is an error and the other commands still run.
    /// </returns>
    /// <exception cref="RedisServerException">The server rejected a command before the transaction was executed.</exception>
    /// <exception cref="ArgumentException">A command blocks or changes connection state, or the keys span multiple slots.</exception>
    /// <exception cref="NotSupportedException">The underlying client doesn't support transactions.</exception>
    ValueTask<IReadOnlyList<RespValue>> ExecuteTransactionAsync(
        IReadOnlyList<RedisCommand> commands, bool isRepeatable = false, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} doesn't support transactions.");

    /// <summary>
    /// Queries every node for its role and state and returns a description of the topology. Unresponsive nodes don't cause an exception.
    /// </summary>
    ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default);
}

using RedisLib.Administration;
using RedisLib.Resp;

namespace RedisLib;

/// <summary>
/// One interface over every <see cref="RedisMode"/>. A connection finds the nodes, keeps itself connected and follows
/// failovers on its own; it is meant to be kept for the life of the process and is safe for concurrent use.
/// </summary>
/// <remarks>
/// Every call ends within its deadline (<see cref="RedisOptions.OperationTimeout"/>): with an answer, with
/// <see cref="RedisServerException"/> when a server refused the command, or with <see cref="RedisUnavailableException"/>
/// when no node that may serve it did so in time.
/// </remarks>
public interface IRedisConnection : IAsyncDisposable
{
    /// <summary>The name it was registered under, such as <c>sentinel</c>; telemetry carries it.</summary>
    string Name { get; }

    /// <summary>The mode that this connection speaks.</summary>
    RedisMode Mode { get; }

    /// <summary>The master that writes go to (Cluster: that of the lowest slot), or null while none is known.</summary>
    RedisEndpoint? MasterEndpoint { get; }

    /// <summary>A replica that reads may go to, or null while none is known.</summary>
    RedisEndpoint? ReplicaEndpoint { get; }

    /// <summary>The figures of the near cache at this moment, or null without <see cref="RedisOptions.NearCache"/>.</summary>
    NearCacheStatistics? NearCacheStatistics => null;

    /// <summary>Reads a string value: from a replica, or from the master when no replica answers.</summary>
    /// <remarks>
    /// A key that this connection has written is read from the master until the replica has the write, if the master answers.
    /// With <see cref="RedisOptions.NearCache"/> the value comes from memory, at once, or else from the master. Its bytes are then
    /// shared with other readers, and must not be changed.
    /// </remarks>
    /// <param name="key">Any text; it is sent as UTF-8.</param>
    /// <param name="cancellationToken">Ends the wait; a command that was sent may still run.</param>
    ValueTask<ReadResult> ReadAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>
    /// Reads a string value from a node picked at random, evenly, among those that may serve the key, the master included.
    /// </summary>
    /// <inheritdoc cref="ReadAsync" path="/param"/>
    ValueTask<ReadResult> ReadRandomAsync(string key, CancellationToken cancellationToken = default);

    /// <summary>Reads fields of a hash: from the near cache if there is one, or else as <see cref="QueryAsync"/> does.</summary>
    /// <param name="key">Any text; it is sent as UTF-8.</param>
    /// <param name="fields">At least one. A near cache keeps one list of fields for each key: the one last read.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    async ValueTask<FieldsResult> ReadFieldsAsync(string key, ReadOnlyMemory<string> fields, CancellationToken cancellationToken = default)
    {
        var reply = await QueryAsync(FieldsResult.Command(key, fields.Span), cancellationToken).ConfigureAwait(false);
        return new FieldsResult(reply.AsArray(), IsLocal: false);
    }

    /// <summary>Sets a string value on the master.</summary>
    /// <remarks>
    /// When the master dies before its reply, the value is sent to the replica that takes over, unless that one has got it.
    /// </remarks>
    /// <param name="key">Any text; it is sent as UTF-8.</param>
    /// <param name="value">Any bytes, up to 512 MB.</param>
    /// <param name="cancellationToken">Ends the wait; a command that was sent may still run.</param>
    ValueTask<WriteResult> WriteAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default);

    /// <summary>
    /// Runs a command on the master (Cluster: on the master of the command's keys, or of any slot when it has none). All
    /// callers share the connection to it, so commands that change a connection or block it are refused.
    /// </summary>
    /// <remarks>
    /// In Cluster, a command that concerns all shards (<c>FLUSHALL</c>, <c>DBSIZE</c>, <c>KEYS</c>) runs on every master, one that concerns
    /// all nodes (<c>CONFIG SET</c>, <c>SCRIPT LOAD</c>) on replicas too, and the replies become one, as the server's own tips say
    /// (<c>COMMAND</c>). One whose replies cannot become one (<c>SCAN</c>) is refused. <c>DEL</c>, <c>EXISTS</c>, <c>MGET</c>, <c>MSET</c>,
    /// <c>TOUCH</c> and <c>UNLINK</c> with keys of several slots run as one command for each slot, and so are not atomic.
    /// </remarks>
    /// <param name="command">The command; see <see cref="RedisCommand.Create"/>.</param>
    /// <param name="cancellationToken">Ends the wait; a command that was sent may still run.</param>
    /// <returns>The reply; an error reply is thrown as <see cref="RedisServerException"/>.</returns>
    /// <exception cref="ArgumentException">
    /// The command changes the connection (<c>SELECT</c>, <c>MULTI</c>, <c>SUBSCRIBE</c>) or blocks (<c>BLPOP</c>, <c>WAIT</c>), or each
    /// node of the cluster has a reply of its own.
    /// </exception>
    ValueTask<RespValue> ExecuteAsync(RedisCommand command, CancellationToken cancellationToken = default);

    /// <summary>
    /// Runs a command that changes nothing, such as <c>HMGET</c>, on the master; while no master answers, on a replica, whose answer may be
    /// a moment old. It is sent again when a node fails.
    /// </summary>
    /// <param name="command">The command. One that writes is refused by replicas, and may be applied twice by masters.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The reply; an error reply is thrown as <see cref="RedisServerException"/>.</returns>
    /// <exception cref="ArgumentException">The command changes the connection or blocks.</exception>
    ValueTask<RespValue> QueryAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        ExecuteAsync(command, cancellationToken);

    /// <summary>
    /// Runs commands as one on the master, with no other caller's between them: <c>MULTI</c>, them and <c>EXEC</c> in one round trip.
    /// </summary>
    /// <param name="commands">
    /// At least one. In Cluster all their keys are of one slot: give them a hash tag, as in <c>{user:7}:cart</c>.
    /// </param>
    /// <param name="isRepeatable">
    /// Whether to run them twice does the same as once. Then they are sent again when their outcome is unknown, instead of ending with
    /// <see cref="RedisUnavailableException.MayHaveBeenApplied"/>.
    /// </param>
    /// <param name="cancellationToken">Ends the wait; commands that were sent may still run.</param>
    /// <returns>
    /// A reply for each command. A command that fails when its turn comes has an error there, and the others have run nevertheless.
    /// </returns>
    /// <exception cref="RedisServerException">A server refused a command before any was run.</exception>
    /// <exception cref="ArgumentException">A command changes the connection or blocks, or their keys are of several slots.</exception>
    /// <exception cref="NotSupportedException">This connection goes through a client that has no transactions.</exception>
    ValueTask<IReadOnlyList<RespValue>> ExecuteTransactionAsync(
        IReadOnlyList<RedisCommand> commands, bool isRepeatable = false, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException($"{GetType().Name} has no transactions.");

    /// <summary>
    /// Asks every node for its role and state and describes the topology from the replies. Never throws for a node that does not answer.
    /// </summary>
    ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default);
}

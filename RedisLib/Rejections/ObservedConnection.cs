using System.Runtime.CompilerServices;
using System.Text;
using RedisLib.Administration;
using RedisLib.Resp;

namespace RedisLib.Rejections;

/// <summary>Wraps a connection for one feature, such as a cache, and reports its error replies to <see cref="RejectedCommands"/>.</summary>
/// <param name="inner">The shared connection, which is disposed by the service provider.</param>
/// <param name="feature">The feature name to use in messages.</param>
/// <param name="rejected">The rejection tracker shared by all features on the connection.</param>
/// <param name="isExpected">A predicate for errors that the feature handles itself and that should not be reported.</param>
internal sealed class ObservedConnection(
    IRedisConnection inner, string feature, RejectedCommands rejected, Func<RedisCommand, RedisServerException, bool>? isExpected = null)
    : IRedisConnection
{
    /// <summary>A placeholder command that represents <see cref="ReadFieldsAsync"/> in rejection reports.</summary>
    private static readonly RedisCommand ReadFields = RedisCommand.Create("HMGET");

    public string Name => inner.Name;

    public RedisMode Mode => inner.Mode;

    public RedisEndpoint? MasterEndpoint => inner.MasterEndpoint;

    public RedisEndpoint? ReplicaEndpoint => inner.ReplicaEndpoint;

    public NearCacheStatistics? NearCacheStatistics => inner.NearCacheStatistics;

    public ValueTask<ReadResult> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        inner.ReadAsync(key, cancellationToken);

    public ValueTask<ReadResult> ReadRandomAsync(string key, CancellationToken cancellationToken = default) =>
        inner.ReadRandomAsync(key, cancellationToken);

    public ValueTask<WriteResult> WriteAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        inner.WriteAsync(key, value, cancellationToken);

    public ValueTask<FieldsResult> ReadFieldsAsync(string key, ReadOnlyMemory<string> fields, CancellationToken cancellationToken = default)
    {
        var read = inner.ReadFieldsAsync(key, fields, cancellationToken);
        return read.IsCompletedSuccessfully ? read : ObserveAsync(read, ReadFields);
    }

    public ValueTask<RespValue> ExecuteAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        ObserveAsync(inner.ExecuteAsync(command, cancellationToken), command);

    public ValueTask<RespValue> QueryAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        ObserveAsync(inner.QueryAsync(command, cancellationToken), command);

    public ValueTask<IReadOnlyList<RespValue>> ExecuteTransactionAsync(
        IReadOnlyList<RedisCommand> commands, bool isRepeatable = false, CancellationToken cancellationToken = default) =>
        ObserveAsync(inner.ExecuteTransactionAsync(commands, isRepeatable, cancellationToken), commands[0], commands);

    public ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default) =>
        inner.DescribeAsync(cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static string GetCommandNames(RedisCommand first, IReadOnlyList<RedisCommand>? transaction) =>
        transaction is null ? first.Name : $"MULTI, {string.Join(", ", transaction.Select(command => command.Name).Distinct())}, EXEC";

    /// <summary>
    /// Returns the key under which an operation's rejection is tracked. Scripts are tracked individually so that one script's success
    /// doesn't hide another's rejection.
    /// </summary>
    private static string GetOperationKey(RedisCommand first, IReadOnlyList<RedisCommand>? transaction) =>
        first.Name == "EVAL" ? Encoding.UTF8.GetString(first.Argument(0)) : GetCommandNames(first, transaction);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<T> ObserveAsync<T>(ValueTask<T> call, RedisCommand first, IReadOnlyList<RedisCommand>? transaction = null)
    {
        try
        {
            var result = await call.ConfigureAwait(false);
            if (!rejected.IsEmpty)
            {
                rejected.Remove(feature, GetOperationKey(first, transaction));
            }

            return result;
        }
        catch (RedisServerException error) when (isExpected?.Invoke(first, error) != true)
        {
            rejected.Add(feature, GetOperationKey(first, transaction), GetCommandNames(first, transaction), error);
            throw;
        }
    }
}

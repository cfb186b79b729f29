using System.Runtime.CompilerServices;
using System.Text;
using RedisLib.Administration;
using RedisLib.Resp;

namespace RedisLib.Rejections;

/// <summary>The connection of one feature, such as a cache. It reports error replies to <see cref="RejectedCommands"/>.</summary>
/// <param name="inner">The shared connection, which the service provider disposes.</param>
/// <param name="feature">The name of the feature in messages.</param>
/// <param name="rejected">The rejections of all features of the connection.</param>
/// <param name="isExpected">Selects the errors for which the feature has a fallback.</param>
internal sealed class ObservedConnection(
    IRedisConnection inner, string feature, RejectedCommands rejected, Func<RedisCommand, RedisServerException, bool>? isExpected = null)
    : IRedisConnection
{
    /// <summary>Stands for <see cref="ReadFieldsAsync"/> in reports.</summary>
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

    private static string NamesOf(RedisCommand first, IReadOnlyList<RedisCommand>? transaction) =>
        transaction is null ? first.Name : $"MULTI, {string.Join(", ", transaction.Select(command => command.Name).Distinct())}, EXEC";

    /// <summary>Each script is a separate operation, so that the success of one doesn't hide the rejection of another.</summary>
    private static string OperationOf(RedisCommand first, IReadOnlyList<RedisCommand>? transaction) =>
        first.Name == "EVAL" ? Encoding.UTF8.GetString(first.Argument(0)) : NamesOf(first, transaction);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<T> ObserveAsync<T>(ValueTask<T> call, RedisCommand first, IReadOnlyList<RedisCommand>? transaction = null)
    {
        try
        {
            var result = await call.ConfigureAwait(false);
            if (!rejected.IsEmpty)
            {
                rejected.Remove(feature, OperationOf(first, transaction));
            }

            return result;
        }
        catch (RedisServerException error) when (isExpected?.Invoke(first, error) != true)
        {
            rejected.Add(feature, OperationOf(first, transaction), NamesOf(first, transaction), error);
            throw;
        }
    }
}

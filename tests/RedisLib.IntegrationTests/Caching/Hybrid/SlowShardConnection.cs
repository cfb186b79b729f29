using System.Text;
using RedisLib.Administration;
using RedisLib.Resp;

namespace RedisLib.IntegrationTests.Caching.Hybrid;

/// <summary>Delays writes to one key until a task completes, to simulate a slow cluster shard.</summary>
/// <remarks>
/// Other commands complete synchronously, so the code under test has run as far as it can by the time it returns its task.
/// </remarks>
internal sealed class SlowShardConnection(IRedisConnection inner, string slowKey, Task release) : IRedisConnection
{
    public string Name => inner.Name;

    public RedisMode Mode => inner.Mode;

    public RedisEndpoint? MasterEndpoint => inner.MasterEndpoint;

    public RedisEndpoint? ReplicaEndpoint => inner.ReplicaEndpoint;

    public async ValueTask<RespValue> ExecuteAsync(RedisCommand command, CancellationToken cancellationToken = default)
    {
        if (command.ArgumentCount > 0 && Encoding.UTF8.GetString(command.Argument(0)) == slowKey)
        {
            await release;
        }

        return inner.ExecuteAsync(command, cancellationToken).AsTask().GetAwaiter().GetResult();
    }

    public ValueTask<ReadResult> ReadAsync(string key, CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public ValueTask<ReadResult> ReadRandomAsync(string key, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask<WriteResult> WriteAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}

using RedisLib.Administration;
using RedisLib.Resp;

namespace RedisLib.Tests.Connections;

/// <summary>A fake connection that returns test-defined replies to commands and lock transactions.</summary>
internal sealed class ScriptedTopology : IRedisConnection
{
    /// <summary>Gets or sets whether the caller owns the lock. Set to <see langword="null"/> to simulate an unavailable server.</summary>
    public bool? IsOwner { get; set; } = true;

    /// <summary>Gets the callback that produces the reply to a single command.</summary>
    public Func<RedisCommand, RespValue> Respond { get; init; } = _ => throw new NotSupportedException();

    public string Name => "locks";

    public RedisMode Mode => RedisMode.Raft;

    public RedisEndpoint? MasterEndpoint => null;

    public RedisEndpoint? ReplicaEndpoint => null;

    /// <summary>Gets or sets a task that delays the replies to writes and transactions until it completes.</summary>
    public Task ReplyGate { get; set; } = Task.CompletedTask;

    public async ValueTask<IReadOnlyList<RespValue>> ExecuteTransactionAsync(
        IReadOnlyList<RedisCommand> commands, bool isRepeatable = false, CancellationToken cancellationToken = default)
    {
        await ReplyGate;
        return IsOwner is { } isOwner
            ? [.. commands.Select(_ => RespValue.Integer(isOwner ? 1 : 0))]
            : throw new RedisUnavailableException("nobody answers", TimeSpan.Zero, mayHaveBeenApplied: true);
    }

    public ValueTask<ReadResult> ReadAsync(string key, CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public ValueTask<ReadResult> ReadRandomAsync(string key, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask<WriteResult> WriteAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public ValueTask<RespValue> QueryAsync(RedisCommand command, CancellationToken cancellationToken = default) => new(Respond(command));

    public async ValueTask<RespValue> ExecuteAsync(RedisCommand command, CancellationToken cancellationToken = default)
    {
        var reply = Respond(command);
        await ReplyGate.ConfigureAwait(false);
        return reply;
    }

    public ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
